package io.millrace.acceptance;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/// A worker of each kind on one queue. Each notes `JOB, delivery N` for every run of a job, and then accepts the
/// job. Belongs to the thread of the test.
final class MixedWorkers implements AutoCloseable {

    /// Further workers, separated by commas: programs that take the arguments `BOOTSTRAP GROUP TOPIC`, and print
    /// their runs.
    private static final String FURTHER_PROGRAMS = System.getProperty("acceptance.workers", "");

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private interface Worker {
        List<String> runs();

        /// @throws AssertionError if it has ended by itself
        void requireRunning();

        /// Ends it without a word to the cluster, as far as it can be. All its runs are known then.
        void kill();
    }

    private final Cluster cluster;
    private final String queue;
    private final String topic;
    private final Map<String, Supplier<Worker>> starters = new LinkedHashMap<>();
    private final Map<String, Worker> running = new LinkedHashMap<>();
    private final List<String> runsOfKilled = new ArrayList<>();

    MixedWorkers(Cluster cluster, String queue, String topic) {
        this.cluster = cluster;
        this.queue = queue;
        this.topic = topic;
        var arguments = List.of(cluster.bootstrap(), queue, topic);
        starters.put(
                "librdkafka",
                () -> new Program(ClientPrograms.librdkafka("1.11.1", "librdkafka_share_worker.py", arguments)));
        starters.put("--exec", this::startExec);
        starters.put("Java", () -> new Loop(this::workInJava));
        starters.put("HTTP", () -> new Loop(this::workOverHttp));
        for (var program : FURTHER_PROGRAMS.split(",", -1)) {
            if (program.isEmpty()) continue;
            var command = new ArrayList<>(arguments);
            command.addFirst(program);
            starters.put(program, () -> new Program(ChildProcess.start(program, cluster.home(), command)));
        }
    }

    Set<String> names() {
        return starters.keySet();
    }

    /// Kills the worker if it runs, and starts another of its kind.
    void restart(String name) {
        kill(name);
        running.put(name, Objects.requireNonNull(starters.get(name)).get());
    }

    private void kill(String name) {
        var worker = running.remove(name);
        if (worker == null) return;
        worker.kill();
        runsOfKilled.addAll(worker.runs());
    }

    /// Whether each worker has run a job since its start.
    boolean haveAllWorked() {
        return running.values().stream().noneMatch(worker -> worker.runs().isEmpty());
    }

    /// Those of all workers so far.
    List<String> runs() {
        var all = new ArrayList<>(runsOfKilled);
        for (var worker : running.values()) {
            worker.requireRunning();
            all.addAll(worker.runs());
        }
        return all;
    }

    /// The running workers that have run a job, and their errors, for failure messages.
    String describeRunsOf(String job) {
        var text = new StringJoiner("; ");
        running.forEach((name, worker) -> {
            var errors = worker instanceof Program(var process) ? " " + process.errorLines() : "";
            for (var run : worker.runs())
                if (run.startsWith(job)) text.add(name + run.substring(job.length()) + errors);
        });
        return text.toString();
    }

    @Override
    public void close() {
        names().forEach(this::kill);
    }

    private Worker startExec() {
        var command = List.of(
                Millrace.launcher().toString(),
                "consume",
                topic,
                "--bootstrap",
                cluster.bootstrap(),
                "--share-group",
                queue,
                "--follow",
                "--exec",
                "echo \"$(cat), delivery $MILLRACE_JOB_DELIVERY\"");
        return new Program(ChildProcess.start("consume --exec", Path.of("."), command, new Millrace().environment()));
    }

    /// As in the manual.
    private void workInJava(Loop loop) {
        var settings = Map.<String, Object>of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "group.id",
                queue,
                "max.poll.records",
                1,
                "share.acquire.mode",
                "record_limit",
                "share.acknowledgement.mode",
                "explicit");
        var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        try {
            consumer.subscribe(List.of(topic));
            while (!loop.isKilled) {
                for (var job : consumer.poll(ShareMembers.POLL)) {
                    loop.runs.add(
                            job.value() + ", delivery " + job.deliveryCount().orElseThrow());
                    consumer.acknowledge(job, AcknowledgeType.ACCEPT);
                }
                var _ = consumer.commitSync();
            }
        } finally {
            consumer.close(Duration.ZERO);
        }
    }

    /// Like a worker behind a load balancer, it goes to the next node if its node does not answer.
    private void workOverHttp(Loop loop) {
        var path = "share-groups/" + queue;
        var receive = "{\"topics\": [\"%s\"], \"max\": 1, \"wait_ms\": 1000}".formatted(topic);
        int node = 1;
        while (!loop.isKilled) {
            var api = HttpApi.of(cluster, node);
            try {
                var response = api.send("POST", path + "/receive", receive);
                if (response.status() != 200) LockSupport.parkNanos(RETRY_DELAY.toNanos());
                for (var job : response.json().path("messages")) {
                    if (loop.isKilled) return;
                    loop.runs.add(HttpWorker.describe(job));
                    api.send("POST", path + "/accept", "{\"receipt\": %s}".formatted(job.get("receipt")));
                }
            } catch (UncheckedIOException _) {
                node = node % cluster.size() + 1;
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    private record Program(ChildProcess process) implements Worker {

        @Override
        public List<String> runs() {
            return process.lines();
        }

        @Override
        public void requireRunning() {
            if (!process.isAlive()) throw new AssertionError("a worker has ended: " + process.transcript());
        }

        /// [ChildProcess#kill9] would drop the lines that are still in the pipe.
        @Override
        public void kill() {
            ProcessHandle.of(process.pid()).ifPresent(ProcessHandle::destroyForcibly);
            process.awaitExit(Await.DEFAULT_TIMEOUT);
        }
    }

    /// A worker in a thread of its own.
    private static final class Loop implements Worker {

        private final ConcurrentLinkedQueue<String> runs = new ConcurrentLinkedQueue<>();
        private final CompletableFuture<Void> end;

        /// Set by the thread of the test, and read by the worker.
        private volatile boolean isKilled;

        Loop(Consumer<Loop> work) {
            end = CompletableFuture.runAsync(
                    () -> work.accept(this), Thread.ofPlatform().daemon()::start);
        }

        @Override
        public List<String> runs() {
            return List.copyOf(runs);
        }

        @Override
        public void requireRunning() {
            if (end.isCompletedExceptionally()) throw new AssertionError("a worker has failed", end.exceptionNow());
        }

        @Override
        public void kill() {
            isKilled = true;
            Await.until("the end of a worker", end::isDone);
        }
    }
}
