package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.model.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Workers of all kinds share one queue, under a quota, pauses and a retention of one second. Each job runs
/// exactly once while nothing fails, and at least once while nodes and workers are killed.
///
/// The seed chooses the jobs, their batches and partitions, the pauses, and the order of the kills.
@Tag("full")
@Tag("queues")
@Weight(4)
@Slow
@MillraceOnly("Kafka has no pauses of queues")
class MixedWorkersScenario {

    private static final String QUEUE = "work";
    private static final String TOPIC = "jobs";

    /// Has the retention of [#TOPIC], and no queue.
    private static final String UNREAD_TOPIC = "unread";

    private static final int NODES = 3;
    private static final int PARTITIONS = 3;
    private static final int LOCK_SECONDS = 15;
    private static final int QUOTA_BYTES = 8_000;

    /// A client saves up ten seconds of its quota. So the worker that gets such a job is held back for three
    /// seconds longer than its lock lasts.
    private static final int LARGE_JOB_BYTES = (10 + LOCK_SECONDS + 3) * QUOTA_BYTES;

    /// No node is fenced for being slow, which would be a failure.
    private static final Map<String, String> SETTINGS = Map.of(
            "cluster.session.timeout.ms", "60000",
            "log.retention.ms", "1000",
            "log.retention.check.interval.ms", "200",
            "group.share.min.record.lock.duration.ms", "1000");

    private final long seed = Seeds.any();
    private final Random random = new Random(seed);
    private final List<String> jobs = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // the test starts it
    private Cluster cluster;

    @SuppressWarnings("NullAway.Init") // the test starts it
    private KafkaProducer<String, String> producer;

    @SuppressWarnings("NullAway.Init") // the test starts them
    private MixedWorkers workers;

    @Test
    void eachJobRunsOnceAndNoneIsLostToKills() {
        System.out.println("seed " + seed);
        try (var nodes = Cluster.start(NODES, new Millrace(), SETTINGS);
                var writer = nodes.node(1).producer(Map.of());
                var all = new MixedWorkers(nodes, QUEUE, TOPIC)) {
            cluster = nodes;
            producer = writer;
            workers = all;
            for (var topic : List.of(TOPIC, UNREAD_TOPIC))
                run("topic create %s -p %d -r %d".formatted(topic, PARTITIONS, NODES));
            run("queue create %s --topic %s --lock %ds --retries 1".formatted(QUEUE, TOPIC, LOCK_SECONDS));
            run("quota set consumer_byte_rate=%d --default-client-id".formatted(QUOTA_BYTES));
            workers.names().forEach(workers::restart);
            workWithoutFailures();
            workWithKills();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed %d: %s".formatted(seed, e.getMessage()), e);
        }
    }

    private void workWithoutFailures() {
        feedUntilAllHaveWorked();
        for (int i = 0; i < 3; i++) pauseAmidJobs();
        // a worker that is held back takes no further job, so each of these goes to another worker
        for (var _ : workers.names()) {
            await(List.of(send(0, LARGE_JOB_BYTES)));
            awaitNone("ready");
        }
        pauseAmidJobs();
        awaitAllFinished();
        var runs = workers.runs();
        for (var job : jobs)
            assertEquals(
                    List.of(", delivery 1"),
                    runs.stream()
                            .filter(run -> run.startsWith(job))
                            .map(run -> run.substring(job.length()))
                            .toList(),
                    () -> "%s: %s".formatted(abbreviate(job), workers.describeRunsOf(job)));
        assertEquals(List.of(), cluster.node(1).values("dlq." + QUEUE));
    }

    /// Each node and each worker is killed once. The short lock brings their jobs back soon.
    private void workWithKills() {
        run("queue alter %s --lock 3s --retries 50 --backoff 100ms --max-backoff 100ms".formatted(QUEUE));
        var victims = new ArrayList<>(workers.names());
        Collections.shuffle(victims, random);
        int firstNode = random.nextInt(NODES);
        for (int round = 0; round < NODES; round++) {
            boolean isPaused = round == 1;
            var unreleased = isPaused ? pauseAndFeed() : List.<String>of();
            var sent = sendSome();
            int node = (firstNode + round) % NODES + 1;
            cluster.kill9(node);
            cluster.restart(node);
            sent.addAll(sendSome());
            for (int i = round; i < victims.size(); i += NODES) workers.restart(victims.get(i));
            cluster.awaitReady(node);
            cluster.awaitHealthy();
            await(sent);
            if (isPaused) resume(unreleased);
        }
        feedUntilAllHaveWorked();
        awaitAllFinished();
        assertEquals(List.of(), cluster.node(1).values("dlq." + QUEUE));
        Await.until("the deletion of the finished jobs", () -> isEmpty(TOPIC));
    }

    private void feedUntilAllHaveWorked() {
        Await.until("a job for each worker", () -> {
            await(sendSome());
            awaitNone("ready");
            return workers.haveAllWorked();
        });
    }

    private void pauseAmidJobs() {
        resume(pauseAndFeed());
    }

    /// Pauses while workers have jobs. Returns the jobs that were written after the pause.
    private List<String> pauseAndFeed() {
        var earlier = sendSome();
        run("queue pause " + QUEUE);
        int first = jobs.size();
        await(sendSome());
        await(earlier);
        return List.copyOf(jobs.subList(first, jobs.size()));
    }

    /// Resumes when the retention has deleted younger records of another topic, on every node.
    ///
    /// @param held the jobs that must not have run yet
    private void resume(List<String> held) {
        var younger = new ArrayList<Future<RecordMetadata>>();
        for (int partition = 0; partition < PARTITIONS; partition++)
            younger.add(producer.send(new ProducerRecord<>(UNREAD_TOPIC, partition, null, "unread")));
        await(younger);
        Await.until("the retention", () -> isEmpty(UNREAD_TOPIC));
        assertEquals(List.of(), held.stream().filter(jobsThatRan()::contains).toList(), "ran in a pause");
        var queue = describe();
        assertTrue(queue.get("paused").asBoolean() && queue.get("stalls").isEmpty(), queue::toString);
        run("queue resume " + QUEUE);
    }

    private List<Future<RecordMetadata>> sendSome() {
        var sent = new ArrayList<Future<RecordMetadata>>();
        for (int left = random.nextInt(5, 40); left > 0; left--)
            sent.add(send(random.nextInt(PARTITIONS), random.nextInt(1, 100)));
        return sent;
    }

    private Future<RecordMetadata> send(int partition, int bytes) {
        var job = new StringBuilder("job-" + jobs.size() + "-");
        random.ints(bytes, 'a', 'z' + 1).forEach(job::appendCodePoint);
        jobs.add(job.toString());
        return producer.send(new ProducerRecord<>(TOPIC, partition, null, jobs.getLast()));
    }

    private static void await(List<Future<RecordMetadata>> sent) {
        Await.until("the producer", () -> sent.stream().allMatch(Future::isDone));
        for (var each : sent)
            if (each.state() != Future.State.SUCCESS) throw new AssertionError("not written", each.exceptionNow());
    }

    /// After that no job can run again. Each must have run, with the content that was written.
    private void awaitAllFinished() {
        awaitNone("ready", "inFlight", "retrying");
        assertEquals(0, describe().get("deletedUnread").asInt(-1), "jobs that were deleted unread");
        // the last lines of a program may still be on their way
        Await.until("a run of each job", () -> jobsThatRan().size() >= jobs.size());
        var ran = jobsThatRan();
        for (var job : jobs) assertTrue(ran.remove(job), () -> abbreviate(job) + " was changed or lost");
        assertEquals(0, ran.size(), "runs of jobs that nobody has written");
    }

    private void awaitNone(String... states) {
        Await.until("no jobs that are " + List.of(states), () -> {
            var _ = workers.runs(); // fails if a worker has ended
            var queue = describe();
            return Stream.of(states).allMatch(state -> queue.get(state).asInt(-1) == 0);
        });
    }

    private Set<String> jobsThatRan() {
        return workers.runs().stream().map(run -> run.split(",", 2)[0]).collect(Collectors.toCollection(HashSet::new));
    }

    private static String abbreviate(String job) {
        return "%.20s (%d bytes)".formatted(job, job.length());
    }

    private JsonNode describe() {
        return json("queue", "describe", QUEUE, "--json");
    }

    /// A request over HTTP would wait for the quota of the HTTP worker.
    private JsonNode json(String... command) {
        var lines = Millrace.run(cluster.bootstrap(), command);
        try {
            return new ObjectMapper().readTree(String.join("", lines));
        } catch (JsonProcessingException e) {
            throw new AssertionError(lines.toString(), e);
        }
    }

    private boolean isEmpty(String topic) {
        return json("topic", "describe", topic, "--json")
                .get("partitions")
                .valueStream()
                .allMatch(partition -> partition.get("earliest").asLong(-1)
                        == partition.get("latest").asLong());
    }

    private void run(String command) {
        cluster.run(command.split(" ", -1));
    }
}
