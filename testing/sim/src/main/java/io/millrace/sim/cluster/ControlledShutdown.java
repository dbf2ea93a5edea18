package io.millrace.sim.cluster;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.NodeCommand.FenceNode;
import io.millrace.metadata.command.NodeCommand.ResignNode;
import io.millrace.metadata.image.Handover;
import io.millrace.net.Loop;
import io.millrace.replica.Shard;
import io.millrace.sim.SimCrash;
import io.millrace.sim.host.HostProcess;
import java.time.Duration;
import java.util.function.Consumer;

/// The controlled shutdown of a simulated node, in the same steps as in the product: transfer the leadership of
/// its partitions, fence the node, close groups and partitions, and close the log directory. A node without others
/// is fenced at the end. The process may crash during it.
final class ControlledShutdown {

    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration FENCE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration MAIN_THREAD_DELAY = Duration.ofMillis(1);

    private final ClusterNode.RunningProcess runningProcess;
    private final HostProcess process;
    private final Loop mainLoop;
    private final int node;

    ControlledShutdown(ClusterNode.RunningProcess running) {
        this.runningProcess = running;
        this.process = running.process();
        this.mainLoop = process.loops().getFirst();
        this.node = process.host().number();
    }

    void start() {
        mainLoop.execute(() -> {
            boolean isAlone =
                    runningProcess.image().nodes().stream().noneMatch(other -> other.isServing() && other.id() != node);
            if (isAlone) {
                stopListening();
                closePartitions(() -> fenceNode(this::closeQuorum));
                return;
            }
            runningProcess.quorum().peers().markNotReady();
            var handover = Handover.from(node, runningProcess.image());
            sendCommand(
                    new ResignNode(node, runningProcess.incarnation(), true),
                    HANDOVER_TIMEOUT,
                    () -> stopAfter(handover, Handover.TIMEOUT));
        });
    }

    private void stopAfter(Handover handover, Duration timeout) {
        if (timeout.isPositive() && handover.isPending(runningProcess.image())) {
            mainLoop.schedule(POLL_INTERVAL.toNanos(), () -> stopAfter(handover, timeout.minus(POLL_INTERVAL)));
            return;
        }
        stopListening();
        fenceNode(() -> closePartitions(this::closeQuorum));
    }

    /// Sends a command to the controller. Continues with its response, or after the timeout.
    private void sendCommand(ControllerCommand command, Duration timeout, Runnable next) {
        boolean[] hasContinued = {false};
        Runnable once = () -> {
            if (hasContinued[0]) return;
            hasContinued[0] = true;
            next.run();
        };
        mainLoop.schedule(timeout.toNanos(), once);
        runningProcess.quorum().submit(command, mainLoop).thenAccept(_ -> once.run());
    }

    private void stopListening() {
        process.host().simulation().network().stopListening(process, ClusterNode.KAFKA_PORT);
    }

    private void closePartitions(Runnable next) {
        var broker = runningProcess.brokerRuntime();
        if (broker == null) throw new IllegalStateException(process + " has not started completely");
        runOnAllShards(broker.groups()::close, () -> runOnAllShards(Shard::stop, next));
    }

    /// Runs `work` on the event loop of every shard, then `next` on the main loop.
    private void runOnAllShards(Consumer<Shard> work, Runnable next) {
        var broker = runningProcess.brokerRuntime();
        if (broker == null) return;
        int[] remaining = {broker.shards().all().size()};
        for (var shard : broker.shards().all()) {
            shard.loop().execute(() -> {
                work.accept(shard);
                mainLoop.execute(() -> {
                    if (--remaining[0] == 0) next.run();
                });
            });
        }
    }

    private void fenceNode(Runnable next) {
        runningProcess.quorum().peers().markNotReady();
        sendCommand(new FenceNode(node, runningProcess.incarnation(), "was stopped"), FENCE_TIMEOUT, next);
    }

    private void closeQuorum() {
        runOnMainThread(() -> {
            runningProcess.registration().close();
            runningProcess.quorum().close();
            process.host().simulation().network().stopListening(process, ClusterNode.CLUSTER_PORT);
            runOnMainThread(this::closeLogDirectory);
        });
    }

    /// Simulates the main thread, which pauses together with the process.
    private void runOnMainThread(Runnable work) {
        process.eventQueue().schedule(MAIN_THREAD_DELAY.toNanos(), () -> {
            if (process.hasEnded()) return;
            if (!process.isRunning()) {
                runOnMainThread(work);
                return;
            }
            try {
                work.run();
            } catch (SimCrash e) {
                process.host().onCrash();
            }
        });
    }

    private void closeLogDirectory() {
        process.endLoops();
        runningProcess.logDirectories().close();
        process.host().onProcessExit();
    }
}
