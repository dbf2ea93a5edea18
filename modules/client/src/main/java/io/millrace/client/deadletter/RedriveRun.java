package io.millrace.client.deadletter;

import io.millrace.client.CoordinatorRequests;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.produce.TransactionalProducer;
import io.millrace.client.produce.TransactionalProducer.Target;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.model.record.AddressedRecords;
import io.millrace.model.record.LogRecord;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Sends the dead letters of a topic back to their sources, each once.
///
/// The caller reads the topic from its beginning, gives each dead letter to [#add], and then calls [#finish]. If
/// it stops before, no transaction is open, and the next redrive sends the rest. Not thread-safe.
public final class RedriveRun {

    /// Reads the records of dead letters that have no copy.
    @FunctionalInterface
    public interface SourceReader {

        /// The first record from the offset of `origin` on; null if there is none, or the user may not read it.
        @Nullable
        LogRecord find(DeadLetterOrigin origin) throws IOException, InterruptedException;
    }

    private final RedriveOptions options;
    private final DeadLetterStates states;
    private final Redrive redrive;
    private final RedriveSources sources;
    private final SourceReader reader;

    /// Null for a preview.
    private final @Nullable RedriveTransactions transactions;

    private RedriveRun(RequestSender kafka, String topic, RedriveOptions options, SourceReader reader)
            throws IOException, InterruptedException {
        this.options = options;
        this.reader = reader;
        this.sources = new RedriveSources(kafka, topic);
        var id = DeadLetterTopicId.find(kafka, topic);
        var group = new CoordinatorRequests(RedriveProgress.groupOf(topic));
        var producer = options.isPreview() ? null : TransactionalProducer.start(kafka, group.group());

        var partitions = TopicMetadata.find(kafka, topic, false).partitions().stream()
                .map(each -> each.partitionIndex())
                .toList();
        this.states = new DeadLetterStates(RedriveProgress.read(kafka, topic, partitions, producer != null));
        this.redrive = new Redrive(topic, options.selection(), options.max(), states);
        this.transactions =
                producer == null ? null : new RedriveTransactions(kafka, id, producer, group, redrive, states);
    }

    /// Ends the transactions of other redrives before it reads the progress. So two that run at the same time do
    /// not send the same record.
    ///
    /// @param topic a dead-letter topic that exists
    public static RedriveRun start(RequestSender kafka, String topic, RedriveOptions options, SourceReader reader)
            throws IOException, InterruptedException {
        return new RedriveRun(kafka, topic, options, reader);
    }

    /// With these the caller makes dead letters of the records that it reads.
    public DeadLetterStates states() {
        return states;
    }

    /// Takes the dead letter that was read last.
    ///
    /// @return whether to read on
    public boolean add(DeadLetter letter) throws IOException, InterruptedException {
        if (transactions != null && redrive.dependsOnOutcomes(letter)) transactions.sendRecords();
        var candidate = redrive.next(letter);
        if (candidate != null) select(candidate);
        return !redrive.hasMore();
    }

    private void select(Redrive.Candidate candidate) throws IOException, InterruptedException {
        var origin = candidate.origin();
        var source = sources.find(origin.topic()).orElse(null);
        if (source == null) {
            fail(
                    candidate,
                    Failure.Refused.of(
                            Errors.TOPIC_AUTHORIZATION_FAILED, Optional.empty(), Subject.topic(origin.topic())));
            return;
        }
        if (!options.trustsHeaders() && !redrive.isConfirmed(candidate, source)) return;
        boolean isForGroup = isForGroup(origin, source);
        var obstacle = isForGroup && source.exists() ? sources.groupObstacle(origin, source) : Optional.<String>empty();
        if (obstacle.isPresent()) {
            fail(candidate, new Failure.Refused(Errors.INVALID_REQUEST, obstacle.get()));
            return;
        }
        var record = redrive.complete(candidate, source, candidate.isAtSource(source) ? reader.find(origin) : null);
        if (record == null) return;
        if (transactions == null) redrive.onSent(origin.topic(), candidate.place(), isForGroup);
        else transactions.add(route(record, origin, source), outgoing(candidate, record, isForGroup));
    }

    private void fail(Redrive.Candidate candidate, Failure.Refused cause) {
        redrive.countFailure(candidate.origin().topic(), candidate.place(), cause);
    }

    /// Programs with a consumer group may write the headers of a share group too. But only nodes add the id of the
    /// topic, and the cluster knows the groups whose dead letters it has written.
    private boolean isForGroup(DeadLetterOrigin origin, RedriveSource source) {
        if (options.to() != null) return options.to() == RedriveOptions.Destination.GROUP;
        var addressees = source.addressees();
        return origin.writer() == DeadLetterOrigin.Writer.SHARE_GROUP
                && (origin.topicId() != null || (addressees != null && addressees.contains(origin.group())));
    }

    private RedriveTransactions.Route route(
            Redrive.SourceRecord record, DeadLetterOrigin origin, RedriveSource source) {
        int partition = source.partitionOf(record.key(), record.partition(), origin.offset());
        return new RedriveTransactions.Route(
                new Target(record.topic(), partition), source.addressees() != null, isForGroup(origin, source));
    }

    /// The record gets a new timestamp, so its time to live begins anew.
    private RedriveTransactions.Outgoing outgoing(
            Redrive.Candidate candidate, Redrive.SourceRecord record, boolean isForGroup) {
        var content =
                new LogRecord(-1, System.currentTimeMillis(), record.key(), record.value(), record.headers()).copy();
        return new RedriveTransactions.Outgoing(
                candidate.place(),
                isForGroup ? AddressedRecords.wrap(content, candidate.origin().group()) : content);
    }

    /// Sends the rest.
    public Redrive.Result finish() throws IOException, InterruptedException {
        if (transactions != null) transactions.finish();
        return redrive.result();
    }
}
