package io.millrace.sim.link;

import io.millrace.model.Promise;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.ProducerSession;
import io.millrace.sim.client.SiteClient;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A transactional producer that stays with one cluster, whether that takes writes or not. It commits, aborts, or
/// leaves a transaction to its timeout.
final class TransactionWriter {

    private static final int TIMEOUT_MS = 3_000;

    private final LinkRun run;
    private final Region region;
    private final SplittableRandom random;
    private final SiteClient client;
    private final List<RecordLedger.Entry> written = new ArrayList<>();
    private @Nullable ProducerSession session;
    private int abandonedCount;

    TransactionWriter(LinkRun run, Region region, SplittableRandom random) {
        this.run = run;
        this.region = region;
        this.random = random;
        client = new SiteClient(region.site, 2_000);
    }

    void start() {
        run.repeat(random, 500, this::step);
    }

    private Promise<?> step() {
        var open = session;
        boolean rests = region != run.primary() && written.isEmpty() && random.nextInt(5) > 0;
        if (rests || region.partitions().isEmpty()) return Promise.completed(true);
        if (open == null)
            return then(
                    ProducerSession.open(client, "writer-" + abandonedCount, TIMEOUT_MS), opened -> session = opened);
        if (written.isEmpty() || random.nextBoolean()) return write(open);
        var entries = List.copyOf(written);
        written.clear();
        if (random.nextInt(3) > 0)
            return then(open.endTransaction(client, true), _ -> {
                region.trace(() -> "committed: "
                        + entries.stream().map(RecordLedger.Entry::text).toList());
                run.ledger.onAcknowledged(entries);
            });
        run.ledger.onAborted(entries);
        if (random.nextInt(4) > 0) return then(open.endTransaction(client, false), _ -> {});
        abandonedCount++;
        session = null;
        return Promise.completed(true);
    }

    private Promise<?> write(ProducerSession open) {
        var partitions = region.partitions();
        var partition = partitions.get(random.nextInt(partitions.size()));
        var records = run.ledger.drawRecords(partition.topic(), random);
        return then(
                open.send(client, partition.topic(), partition.partition(), records),
                response -> written.addAll(
                        RecordLedger.entries(region, partition, response.baseOffset(), List.of(records))));
    }

    /// After any error the producer starts anew, which aborts its transaction.
    private <T> Promise<?> then(Promise<Outcome<T>> request, Consumer<T> onSuccess) {
        request.thenAccept(outcome -> {
            if (outcome.isOk()) {
                onSuccess.accept(outcome.value());
            } else {
                run.ledger.onAborted(written);
                written.clear();
                session = null;
            }
        });
        return request;
    }
}
