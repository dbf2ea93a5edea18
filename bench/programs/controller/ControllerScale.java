import io.millrace.metadata.command.ClusterCommand.AllocateProducerIds;
import io.millrace.metadata.command.ClusterCommand.HashImage;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.NodeCommand.ResignNode;
import io.millrace.metadata.command.ReplicaCommand.AlterIsr;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.metadata.command.ReplicaCommand.IsrMember;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import io.millrace.model.balance.PlanRequest;
import io.millrace.net.EventLoopGroup;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// Measures the controller of a cluster of 100 nodes in one process: five real [Voter]s and 95 [ScriptedNode]s.
/// Prints a line of JSON for each step. A step ends when all running nodes have its metadata.
///
/// Arguments: an empty directory, and the number of topics, each with 100 partitions of three replicas.
class ControllerScale {

    private static final int NODES = 100;
    private static final int VOTERS = 5;
    private static final int PARTITIONS = 100;
    private static final int TOPICS_PER_COMMAND = 50;
    private static final int COMMANDS_IN_FLIGHT = 200;

    /// Enough for a snapshot of the Raft log, and ten hashes of the image.
    private static final int SMALL_COMMANDS = 10_000;

    private final List<Voter> voters = new ArrayList<>();
    private final List<ScriptedNode> scripted = new ArrayList<>();
    private final EventLoopGroup scriptLoops = BenchNode.startLoops();

    private interface Work {
        void run() throws Exception;
    }

    void main(String[] args) {
        try {
            startNodes(Path.of(args[0]));
            run(Integer.parseInt(args[1]));
            System.exit(0);
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private void run(int topics) throws Exception {
        step("create", () -> {
            for (int first = 0; first < topics; first += TOPICS_PER_COMMAND)
                create(first, Math.min(topics, first + TOPICS_PER_COMMAND));
        });
        step("one_topic", () -> create(topics, topics + 1));
        step("fence", this::killLastNode);
        step("restart", () -> startScripted(NODES));
        step("rejoin", () -> rejoin(NODES));
        step(
                "preferred",
                () -> submit(new ElectLeaders(Election.PREFERRED, null)).join());
        step("hash", () -> submit(new HashImage()).join());
        startScripted(NODES + 1);
        reportLoads();
        step("plan", this::plan);
        killLastNode();
        step("shutdown", () -> resign(scripted.getLast()));
        failOver();
        step("commands", this::submitSmallCommands);
        measureImage();
    }

    private void step(String name, Work work) throws Exception {
        Voter.LONGEST_NS.reset();
        Voter.LONGEST_CPU_NS.reset();
        long startNs = System.nanoTime();
        long startCpuMs = cpuMs();
        work.run();
        long committedMs = (System.nanoTime() - startNs) / 1_000_000;
        long index = image().index();
        await(() -> scripted.stream().allMatch(node -> node.index >= index)
                && voters.stream().allMatch(voter -> voter.quorum.image().index() >= index));
        long elapsedMs = (System.nanoTime() - startNs) / 1_000_000;
        long usedMs = cpuMs() - startCpuMs;
        Thread.sleep(500); // what a step leaves to the control loops counts too
        System.out.printf(
                "{\"name\": \"%s\", \"committed_ms\": %d, \"ms\": %d, \"cpu_ms\": %d, \"loop_ms\": %d, \"loop_cpu_ms\": %d}%n",
                name,
                committedMs,
                elapsedMs,
                usedMs,
                Voter.LONGEST_NS.get() / 1_000_000,
                Voter.LONGEST_CPU_NS.get() / 1_000_000);
    }

    private static long cpuMs() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
    }

    private void startNodes(Path dir) throws Exception {
        for (int id = 1; id <= VOTERS; id++) {
            var voter = new Voter(id, dir, voters);
            voters.add(voter);
            submit(voter.registration(image())).join();
            voter.startHeartbeats();
        }
        // scripted nodes cannot vote, so they join when the voters are chosen
        await(() -> image().properties().voters().size() == VOTERS);
        for (int id = VOTERS + 1; id <= NODES; id++) startScripted(id);
    }

    private void startScripted(int id) throws Exception {
        var node = new ScriptedNode(id, scriptLoops, voters);
        scripted.add(node);
        submit(node.registration(image())).join();
        node.start();
        await(() -> image().node(node.id).orElseThrow().isActive() && node.index > 0);
    }

    private void killLastNode() throws InterruptedException {
        var node = scripted.removeLast();
        node.kill();
        await(() -> image().node(node.id).orElseThrow().isFenced());
    }

    private void resign(ScriptedNode node) {
        node.isReady = false;
        submit(new ResignNode(node.id, node.incarnation, true)).join();
    }

    private void create(int first, int end) {
        var topics = IntStream.range(first, end)
                .mapToObj(i -> new NewTopic("topic-" + i, Uuid.randomUuid(), PARTITIONS, 3, List.of(), List.of()))
                .toList();
        submit(new CreateTopics(topics, new CreationDefaults(1, 3), first, false))
                .join();
        if (image().topics().size() != end) throw new IllegalStateException("topics are missing in " + image());
    }

    /// Each leader adds the node to its ISRs with one command.
    private void rejoin(int node) {
        var byLeader = new TreeMap<Integer, List<IsrChange>>();
        forEachPartition((id, state) -> {
            if (!state.replicas().contains(node)) return;
            var members = state.replicas().stream()
                    .map(replica -> new IsrMember(replica, IsrMember.UNKNOWN_EPOCH))
                    .toList();
            byLeader.computeIfAbsent(state.leader(), _ -> new ArrayList<>())
                    .add(new IsrChange(id, state.leaderEpoch(), state.partitionEpoch(), members));
        });
        submitAll(byLeader.entrySet().stream().map(led -> new AlterIsr(led.getKey(), led.getValue())));
    }

    private void submitSmallCommands() {
        for (int done = 0; done < SMALL_COMMANDS; done += COMMANDS_IN_FLIGHT)
            submitAll(Stream.generate(() -> new AllocateProducerIds(1)).limit(COMMANDS_IN_FLIGHT));
    }

    private void reportLoads() {
        var replicas = new HashMap<Integer, List<PartitionId>>();
        image().nodes().forEach(node -> replicas.put(node.id(), new ArrayList<>()));
        forEachPartition((id, state) ->
                state.replicas().forEach(node -> replicas.get(node).add(id)));
        voters.forEach(voter -> voter.report(replicas.get(voter.id)));
        scripted.forEach(node -> node.report(replicas.get(node.id)));
    }

    private void plan() {
        var plan = voters.getFirst()
                .call((quorum, loop) -> quorum.peers().describeBalance(new PlanRequest.Balance(), loop))
                .join()
                .orElseThrow();
        System.out.printf("{\"name\": \"plan\", \"moves\": %d}%n", plan.moves().size());
    }

    /// Ends when the next controller has replaced the leaders on its predecessor.
    private void failOver() throws Exception {
        int id = voters.getFirst()
                .call((quorum, loop) -> quorum.peers().describe(loop))
                .join()
                .leader();
        step("failover", () -> {
            voters.remove(id - 1).kill();
            await(() -> image().node(id).orElseThrow().isFenced());
        });
    }

    /// Of an image that is read from a snapshot.
    private void measureImage() {
        voters.forEach(Voter::kill);
        scriptLoops.close();
        var snapshot = ByteBuffer.wrap(MetadataRecordCodec.encode(image().records()));
        var copy = new AtomicReference<>(ClusterImage.EMPTY.after(MetadataRecordCodec.decode(snapshot), 1));
        long withCopyBytes = liveBytes();
        copy.set(null);
        System.out.printf("{\"name\": \"image\", \"mb\": %d}%n", (withCopyBytes - liveBytes()) / 1_000_000);
    }

    private static long liveBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private void forEachPartition(BiConsumer<PartitionId, PartitionState> action) {
        for (var topic : image().topics())
            for (int i = 0; i < topic.partitions().size(); i++)
                action.accept(new PartitionId(topic.id(), i), topic.partitions().get(i));
    }

    private ClusterImage image() {
        return voters.getFirst().quorum.image();
    }

    private void submitAll(Stream<? extends ControllerCommand> commands) {
        commands.map(this::submit).toList().forEach(CompletableFuture::join);
    }

    private CompletableFuture<Void> submit(ControllerCommand command) {
        return voters.getFirst()
                .call((quorum, loop) -> quorum.submitWithRetries(command, loop))
                .thenAccept(response -> {
                    if (response instanceof ControllerResponse.Refused)
                        throw new IllegalStateException(response.toString());
                });
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        long deadlineNs = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs > 0) throw new IllegalStateException("the step has timed out");
            Thread.sleep(2);
        }
    }
}
