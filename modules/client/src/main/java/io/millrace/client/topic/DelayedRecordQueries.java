package io.millrace.client.topic;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.LimitedSender;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.config.Setting;
import io.millrace.config.TopicPolicy;
import io.millrace.model.access.Operation;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedAnswer.Counted;
import io.millrace.model.delay.DelayedAnswer.Listed;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.delay.DelayedQuery.Match;
import io.millrace.wire.operation.DelayedRecordsOperation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Counts, lists and purges the delayed records of a topic that wait. Any node answers; the client needs
/// permission to describe, to read or to delete the topic.
///
/// Each method takes the id that the topic must have, or `Uuid.ZERO_UUID` for whichever topic has the name. It
/// throws a [ClientException] if the cluster refuses.
public final class DelayedRecordQueries {
    /// How long to wait for one response. A node may have to read a long log.
    public static final Duration TIMEOUT = Duration.ofSeconds(25);

    /// For so long a query is repeated while leaders change.
    private static final Duration RETRY_TIME = Duration.ofSeconds(10);

    /// A cancellation waits for its count no longer, since its records may become due meanwhile.
    private static final Duration MATCH_TIME = Duration.ofSeconds(10);

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final RequestSender kafka;

    private DelayedRecordQueries(RequestSender kafka) {
        this.kafka = kafka;
    }

    public static DelayedRecordQueries of(RequestSender kafka) {
        return new DelayedRecordQueries(kafka);
    }

    /// Whether the topic takes delayed records; false if the user may not see its settings.
    public boolean hasDelays(String topic) throws IOException, InterruptedException {
        return Setting.policyOf(kafka, topic).filter(TopicPolicy::allowsDelays).isPresent();
    }

    /// How many records wait, and when the first is due.
    public Counted count(String topic, Uuid topicId) throws IOException, InterruptedException {
        return (Counted) ask(topic, topicId, new DelayedQuery.Count(), Operation.DESCRIBE);
    }

    /// The records that are due first, after those of earlier pages.
    public Listed list(String topic, Uuid topicId, DelayedQuery.Page page) throws IOException, InterruptedException {
        return (Listed) ask(topic, topicId, page, Operation.READ);
    }

    /// How many records a cancellation of a key would match now; the client needs permission to write. Empty if
    /// they cannot be counted, which must not stop the cancellation.
    ///
    /// @param partitions empty for all
    public Optional<Long> match(String topic, ByteBuffer key, Set<Integer> partitions) throws InterruptedException {
        if (key.remaining() > Match.MAX_KEY_BYTES) return Optional.empty();
        var limited = of(new LimitedSender(kafka, MATCH_TIME));
        long total = 0;
        for (int partition : partitions.isEmpty() ? Set.of(Match.ALL_PARTITIONS) : partitions) {
            var answer = LimitedSender.ifAnswered(
                    () -> limited.ask(topic, Uuid.ZERO_UUID, new Match(key, partition), Operation.WRITE));
            if (!(answer.orElse(null) instanceof DelayedAnswer.Matched(long records))) return Optional.empty();
            total += records;
        }
        return Optional.of(total);
    }

    /// Drops all records that wait, and returns their number. It is too low if the request had to be repeated.
    ///
    /// @param needsBackup see [DelayedQuery.Purge]
    public long purge(String topic, Uuid topicId, boolean needsBackup) throws IOException, InterruptedException {
        return ((Counted) ask(topic, topicId, new DelayedQuery.Purge(needsBackup), Operation.DELETE)).records();
    }

    private DelayedAnswer ask(String topic, Uuid topicId, DelayedQuery query, Operation needed)
            throws IOException, InterruptedException {
        var question = new DelayedRecordsOperation.Question(topic, topicId, DelayedRecordsOperation.ALL_LOGS, query);
        var timeout =
                query instanceof DelayedQuery.Purge ? DeletionTimeout.of(kafka, List.of(topic), TIMEOUT) : TIMEOUT;
        long deadlineNs = System.nanoTime() + RETRY_TIME.toNanos();
        while (true) {
            var response = kafka.send(
                    new Call<>(question.operation().request(question), question.version(), ApiMessage.class), timeout);
            var answer = question.operation().answerOrFailure(response);
            if (!(answer instanceof DelayedAnswer.Failed(var code, var reason))) return answer;
            if (code == Errors.TOPIC_AUTHORIZATION_FAILED)
                throw TopicMetadata.refusal(kafka, code, topic, Subject.topic(topic), needed);
            if (code == Errors.POLICY_VIOLATION && query.equals(new DelayedQuery.Purge(true)))
                throw new ClientException(new Failure.NotUndoable(
                        topic, "the delayed records of %s were not deleted".formatted(topic), reason));
            var refusal = ClientException.refused(code, Optional.of(reason), Subject.topic(topic));
            if (!refusal.failure().isTemporary() || !kafka.mayRetryUntil(deadlineNs)) throw refusal;
            Thread.sleep(RETRY_DELAY);
        }
    }
}
