package io.millrace.sim.restore;

import io.millrace.model.Promise;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.PartitionContents;
import io.millrace.sim.client.ProducerSession;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.cluster.Site;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The producers of one cluster, and what they were told.
final class Writers {

    static final String EVENTS = "events";
    static final String TABLE = "table";

    /// Each transaction writes the same text to both partitions.
    static final String PAYMENTS = "payments";

    private static final String ABORTED = "aborted ";
    private static final int PATIENCE_MS = 2_000;
    private static final int MAX_PAUSE_MS = 400;

    private final Site site;
    private final SiteClient client;
    private final SplittableRandom random;
    private final Map<String, NavigableMap<Long, String>> acknowledged = new HashMap<>();
    private int count;
    private boolean isStopped;

    Writers(Site site, SplittableRandom random) {
        this.site = site;
        this.client = new SiteClient(site, PATIENCE_MS);
        this.random = random;
    }

    void start(String topic) {
        if (topic.equals(PAYMENTS)) List.of("first", "second").forEach(this::open);
        else write(topic);
    }

    void stop() {
        isStopped = true;
    }

    private void write(String topic) {
        var text = (topic.equals(TABLE) ? random.nextInt(4) + "=" : "") + nextText();
        client.produce(topic, 0, client.batch(text).build(), null, false).thenAccept(outcome -> {
            if (outcome.isOk())
                acknowledged
                        .computeIfAbsent(topic, _ -> new TreeMap<>())
                        .put(outcome.value().baseOffset(), text);
            later(() -> write(topic));
        });
    }

    private void open(String id) {
        then(id, ProducerSession.open(client, id, PATIENCE_MS), session -> transact(id, session));
    }

    private void transact(String id, ProducerSession session) {
        boolean commits = random.nextInt(4) > 0;
        var text = (commits ? "" : ABORTED) + nextText();
        then(
                id,
                session.send(client, PAYMENTS, 0, text),
                _ -> then(
                        id,
                        session.send(client, PAYMENTS, 1, text),
                        _ -> then(id, session.endTransaction(client, commits), _ -> transact(id, session))));
    }

    /// After any error the producer starts anew, which aborts its transaction.
    private <T> void then(String id, Promise<Outcome<T>> request, Consumer<T> next) {
        request.thenAccept(outcome -> later(outcome.isOk() ? () -> next.accept(outcome.value()) : () -> open(id)));
    }

    private void later(Runnable work) {
        client.kafka.schedule(1 + random.nextInt(1 + random.nextInt(MAX_PAUSE_MS)), () -> {
            if (!isStopped) work.run();
        });
    }

    private String nextText() {
        count++;
        return site + "-" + count;
    }

    /// Checks what another cluster serves from a backup of this cluster (O11).
    void checkRecords(String topic, PartitionContents contents) {
        var records = contents.records();
        if (!topic.equals(TABLE) && records.size() != contents.endOffset() - contents.startOffset())
            throw new InvariantViolation(
                    "O11", "%s has gaps after offset %d: %s".formatted(topic, contents.startOffset(), records));
        acknowledged.getOrDefault(topic, new TreeMap<>()).forEach((offset, text) -> {
            if (!records.getOrDefault(offset, text).equals(text))
                throw new InvariantViolation(
                        "O11", "%s had %s at offset %d, but has %s".formatted(topic, text, offset, records));
        });
    }

    /// Checks that each transaction of this cluster is in both partitions, or in neither (O12).
    void checkTransactions(List<PartitionContents> partitions) {
        var texts = partitions.stream()
                .map(contents -> contents.records().values().stream()
                        .filter(text -> text.contains(site + "-"))
                        .sorted()
                        .toList())
                .toList();
        if (!texts.getFirst().equals(texts.getLast())
                || texts.getFirst().stream().anyMatch(text -> text.startsWith(ABORTED)))
            throw new InvariantViolation("O12", "the partitions have the transactions " + texts);
    }
}
