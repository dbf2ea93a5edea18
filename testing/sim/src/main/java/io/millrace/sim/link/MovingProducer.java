package io.millrace.sim.link;

import io.millrace.model.Promise;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.ProducerSession;
import io.millrace.sim.client.SiteClient;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// An idempotent producer of one partition that moves between the clusters, with its id and its unanswered
/// batches. It notices a cutover late, and sometimes tries the wrong cluster.
///
/// Later batches may overtake its first batch. But as in real clients, their retries wait for the first batch.
final class MovingProducer {

    private static final int MAX_IN_FLIGHT = 3;

    private record Batch(List<String> records, ByteBuffer bytes) {}

    private final LinkRun run;
    private final TopicPartition partition;
    private final SplittableRandom random;
    private final Function<Region, SiteClient> clients;
    private final List<Batch> unanswered = new ArrayList<>();
    private Region region;
    private @Nullable ProducerSession session;
    private boolean isFirstAcknowledged;

    MovingProducer(LinkRun run, TopicPartition partition, SplittableRandom random) {
        this.run = run;
        this.partition = partition;
        this.random = random;
        clients = run.newClients(random.nextInt(500, 2_500));
        region = run.primary();
    }

    void start() {
        run.repeat(random, random.nextInt(300, 1_500), this::step);
    }

    private Promise<?> step() {
        if (random.nextInt(3) == 0) region = run.isForwarding || random.nextInt(8) == 0 ? run.standby() : run.primary();
        var client = clients.apply(region);
        if (session == null || (unanswered.isEmpty() && random.nextInt(30) == 0)) {
            return ProducerSession.open(client, null, 0).map(outcome -> {
                if (outcome.isOk()) session = outcome.value();
                isFirstAcknowledged &= !outcome.isOk();
                return outcome;
            });
        }
        int count = random.nextInt(1, MAX_IN_FLIGHT + 1);
        if (!isFirstAcknowledged && !unanswered.isEmpty()) count = 1;
        while (unanswered.size() < count) {
            var records = run.ledger.drawRecords(partition.topic(), random);
            unanswered.add(new Batch(
                    List.of(records), session.nextBatch(client, partition.topic(), partition.partition(), records)));
        }
        var sent = Promise.allOf(unanswered.stream()
                .limit(count)
                .map(batch -> client.produce(
                        partition.topic(),
                        partition.partition(),
                        batch.bytes().duplicate(),
                        null,
                        isFirstAcknowledged || batch.equals(unanswered.getFirst())))
                .toList());
        sent.thenAccept(this::onOutcomes);
        return sent;
    }

    private void onOutcomes(List<Outcome<PartitionProduceResponse>> outcomes) {
        var first = outcomes.getFirst();
        for (var outcome : outcomes) {
            if (!outcome.isOk() && outcome.error() != Errors.DUPLICATE_SEQUENCE_NUMBER) break;
            isFirstAcknowledged = true;
            var records = unanswered.removeFirst().records();
            long offset = outcome.isOk() ? outcome.value().baseOffset() : -1;
            region.trace(() -> "%s acknowledges %s at %d".formatted(partition, records, offset));
            run.ledger.onAcknowledged(RecordLedger.entries(region, partition, offset, records));
        }
        switch (first.error()) {
            case NONE, DUPLICATE_SEQUENCE_NUMBER -> {}
            case POLICY_VIOLATION -> region = run.other(region);
            case OUT_OF_ORDER_SEQUENCE_NUMBER -> {
                if (!run.hasFailedOver && run.ledger.deletedBefore(partition) == 0 && !wasCompactedAway())
                    throw refused(first);
                session = null;
                unanswered.clear();
            }
            default -> {
                if (!first.isRetriable()) throw refused(first);
            }
        }
    }

    /// Whether compaction has deleted the original of a retry before it was copied (K2).
    private boolean wasCompactedAway() {
        return partition.topic().equals(LinkRunSpec.TABLE) && hasOriginal(run.other(region)) && !hasOriginal(region);
    }

    private boolean hasOriginal(Region cluster) {
        var retry = new RecordBatch(unanswered.getFirst().bytes(), 0);
        var history = cluster.history(partition);
        return history != null
                && history.lineage.committedFrom(0).stream()
                        .anyMatch(batch -> batch.producerId() == retry.producerId()
                                && batch.baseSequence() == retry.baseSequence());
    }

    private InvariantViolation refused(Outcome<?> outcome) {
        return new InvariantViolation(
                "P3",
                "%s refuses %s for %s: %s"
                        .formatted(region, unanswered.getFirst().records(), partition, outcome));
    }
}
