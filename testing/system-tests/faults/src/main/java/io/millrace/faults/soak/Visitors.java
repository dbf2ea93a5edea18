package io.millrace.faults.soak;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Findings;
import io.millrace.faults.ConditionWait;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// Clients and topics that come and go. Each visitor creates, fills, reads and deletes a topic. It leaves behind
/// what the cluster has to expire: a group with offsets, a producer, an open transaction and a delegation token.
/// Thread-safe.
final class Visitors {

    private static final int RECORDS = 20;

    private final Ledger transactions;
    private final Findings findings;
    private final Duration transactionTimeout;
    private final AtomicInteger visits = new AtomicInteger();

    /// @param transactions of a topic that stays
    Visitors(Ledger transactions, Duration transactionTimeout, Findings findings) {
        this.transactionTimeout = transactionTimeout;
        this.transactions = transactions;
        this.findings = findings;
    }

    void visit(SoakClients clients) throws Exception {
        int number = visits.incrementAndGet();
        var name = "soak.visitor-" + number;
        var ledger = new Ledger(name, true, findings);
        try (var admin = clients.admin()) {
            var topic = new NewTopic(name, Optional.of(2), Optional.empty());
            change(admin.createTopics(List.of(topic)).all(), TopicExistsException.class);
            write(clients, ledger);
            read(clients, ledger, number % 2 == 0 ? "classic" : "consumer");
            change(admin.deleteTopics(List.of(name)).all(), UnknownTopicOrPartitionException.class);
            admin.createDelegationToken().delegationToken().get();
        } catch (ExecutionException | KafkaException e) {
            findings.add(Anomaly.CLIENT_ENDED, name + " at " + findings.time(System.nanoTime()) + ": " + e);
        }
    }

    private void write(SoakClients clients, Ledger ledger) throws Exception {
        var producer = clients.producer(
                Map.of("client.id", ledger.topic(), "transactional.id", ledger.topic(), "transaction.timeout.ms", (int)
                        transactionTimeout.toMillis()));
        try {
            producer.initTransactions();
            producer.beginTransaction();
            for (int i = 0; i < RECORDS; i++) {
                var _ = producer.send(ledger.record(ledger.next())); // a failure fails the commit
            }
            producer.commitTransaction();
            IntStream.range(0, RECORDS).forEach(ledger::onAcknowledged);
            producer.beginTransaction();
            int abandoned = transactions.next();
            transactions.onAborted(abandoned);
            producer.send(transactions.record(abandoned)).get();
        } finally {
            producer.close(Duration.ZERO); // without aborting
        }
    }

    private void read(SoakClients clients, Ledger ledger, String protocol) throws Exception {
        var reader = ledger.reader("group");
        try (var consumer = clients.consumer(Map.of("group.id", ledger.topic(), "group.protocol", protocol))) {
            consumer.subscribe(List.of(ledger.topic()));
            ConditionWait.until(Duration.ofMinutes(2), () -> {
                consumer.poll(SoakClients.POLL).forEach(reader::onRead);
                return ledger.isFullyRead();
            });
            ledger.check();
            consumer.commitSync(Map.of(new TopicPartition(transactions.topic(), 0), new OffsetAndMetadata(0)));
        }
    }

    /// @param alreadyDone the error that the client gets if it has repeated a request whose response was lost
    static void change(Future<?> result, Class<? extends KafkaException> alreadyDone) throws Exception {
        try {
            result.get();
        } catch (ExecutionException e) {
            if (!alreadyDone.isInstance(e.getCause())) throw e;
        }
    }

    String describe() {
        return "%,d visitors, each with its own topic, group and transactional id".formatted(visits.get());
    }
}
