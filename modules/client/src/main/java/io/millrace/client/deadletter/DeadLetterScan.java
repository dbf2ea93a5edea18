package io.millrace.client.deadletter;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.client.plan.Plan;
import io.millrace.client.read.TopicReader;
import io.millrace.client.topic.DeleteRecords;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.model.access.Operation;
import io.millrace.model.record.LogRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.jspecify.annotations.Nullable;

/// Reads the dead letters of a topic from the beginning to the current end, to show, redrive or purge them. An
/// instance serves one command or request.
public final class DeadLetterScan {

    private static final int MESSAGES_PER_READ = 500;

    /// @param total after this time the scan ends, and is not complete
    /// @param read  for how long one read waits for a leader or the object store. Then the scan fails
    public record Limits(Duration total, Duration read) {}

    /// Called for each dead letter, in order for each partition. Returns whether to go on. Its bytes are part of a
    /// response, so it must be copied if it is kept.
    @FunctionalInterface
    interface Visitor {
        boolean visit(DeadLetter letter) throws IOException, InterruptedException;
    }

    /// @param knowsStates whether the user may know which were sent back
    public record Listing(List<DeadLetter> letters, boolean knowsStates, boolean hasMore) {}

    /// @param count how many dead letters the plan deletes
    public record Purge(Plan plan, long count) {}

    private final RequestSender kafka;
    private final String topic;
    private final Limits limits;
    private final DeadLetterTopicId id;
    private final List<Integer> partitions;
    private boolean isComplete = true;

    public DeadLetterScan(RequestSender kafka, MetadataResponseTopic topic, Limits limits) {
        this.kafka = kafka;
        this.topic = topic.name();
        this.limits = limits;
        this.id = new DeadLetterTopicId(topic.name(), topic.topicId());
        this.partitions =
                topic.partitions().stream().map(each -> each.partitionIndex()).toList();
    }

    /// The first wanted dead letters, until there are `max` of them or they have `maxBytes`.
    public Listing list(Predicate<DeadLetter> isWanted, long max, long maxBytes)
            throws IOException, InterruptedException {
        var progress = RedriveProgress.readIfPermitted(kafka, topic, partitions);
        var letters = new ArrayList<DeadLetter>();
        long[] sizeBytes = {0};
        read(new DeadLetterStates(progress == null ? Map.of() : progress), letter -> {
            if (!isWanted.test(letter)) return true;
            isComplete = letters.size() < max && sizeBytes[0] < maxBytes;
            if (isComplete) letters.add(copy(letter));
            sizeBytes[0] += letter.record().sizeBytes();
            return isComplete;
        });
        return new Listing(letters, progress != null, !isComplete);
    }

    /// The first wanted dead letter, if there is one. Nothing after it is read.
    public Listing find(Predicate<DeadLetter> isWanted) throws IOException, InterruptedException {
        var progress = RedriveProgress.readIfPermitted(kafka, topic, partitions);
        var found = new ArrayList<DeadLetter>();
        read(new DeadLetterStates(progress == null ? Map.of() : progress), letter -> {
            if (isWanted.test(letter)) found.add(copy(letter));
            return found.isEmpty();
        });
        return new Listing(found, progress != null, !isComplete);
    }

    private static DeadLetter copy(DeadLetter letter) {
        return new DeadLetter(letter.partition(), letter.record().copy(), letter.origin(), letter.state());
    }

    /// Sends the dead letters back. The permissions are checked before the transaction of another redrive is ended.
    public Redrive.Result redrive(RedriveOptions options) throws IOException, InterruptedException {
        if (!options.isPreview())
            PermissionCheck.require(
                    kafka,
                    List.of(
                            Permission.onTopic(Operation.READ, topic),
                            Permission.onGroup(Operation.READ, RedriveProgress.groupOf(topic))));
        var run = RedriveRun.start(kafka, topic, options, this::readSource);
        read(run.states(), run::add);
        return run.finish();
    }

    /// Plans a [DeadLetterPurge].
    public Purge purge(boolean isRedrivenOnly, long beforeMs) throws IOException, InterruptedException {
        var progress = isRedrivenOnly
                ? RedriveProgress.read(kafka, topic, partitions, false)
                : RedriveProgress.readIfPermitted(kafka, topic, partitions);
        var states = new DeadLetterStates(progress == null ? Map.of() : progress);
        var purge = new DeadLetterPurge(topic, isRedrivenOnly, beforeMs, states);
        read(states, letter -> {
            purge.add(letter);
            return true;
        });
        return new Purge(
                purge.count() == 0 ? Plan.of() : Plan.of(id, new DeleteRecords(topic, purge.ends())), purge.count());
    }

    /// False if a limit has ended the scan.
    public boolean isComplete() {
        return isComplete;
    }

    void read(DeadLetterStates states, Visitor visitor) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + limits.total().toNanos();
        var ends = OffsetLookup.find(kafka, topic, partitions, OffsetLookup.LATEST);
        var reader = new TopicReader(topic, true);
        OffsetLookup.find(kafka, topic, partitions, OffsetLookup.EARLIEST).forEach(reader::seek);
        while (System.nanoTime() - deadlineNs < 0) {
            reader.positions().forEach((partition, position) -> {
                if (position >= ends.getOrDefault(partition, 0L)) reader.remove(partition);
            });
            var before = reader.positions();
            if (before.isEmpty()) return;
            for (var message : reader.readWithRetries(kafka, MESSAGES_PER_READ, limits.read())) {
                if (message.offset() >= ends.getOrDefault(message.partition(), 0L)) continue;
                if (!visitor.visit(states.next(message.partition(), message.toLogRecord()))) return;
                // a visitor may wait for a download with each dead letter
                if (System.nanoTime() - deadlineNs >= 0) break;
            }
            if (reader.positions().equals(before)) break;
        }
        isComplete = false;
    }

    /// See [RedriveRun.SourceReader#find].
    @Nullable
    LogRecord readSource(DeadLetterOrigin origin) throws IOException, InterruptedException {
        var reader = new TopicReader(origin.topic(), false);
        reader.seek(origin.partition(), origin.offset());
        try {
            var found = reader.readWithRetries(kafka, 1, limits.read());
            return found.isEmpty() ? null : found.getFirst().toLogRecord();
        } catch (ClientException e) {
            if (e.isMissingRight() || e.failure() instanceof Failure.OffsetAfterEnd) return null;
            throw e;
        }
    }
}
