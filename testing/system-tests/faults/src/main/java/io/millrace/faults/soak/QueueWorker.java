package io.millrace.faults.soak;

import io.millrace.checker.Anomaly;
import io.millrace.faults.PeriodicThread;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;

/// Accepts the jobs of a queue, every twentieth only at its second delivery. A job whose acceptance was confirmed
/// must not come again.
final class QueueWorker implements PeriodicThread.Task {

    private final KafkaShareConsumer<String, String> consumer;
    private final Ledger.Reader reader;
    private final BitSet confirmed = new BitSet();

    QueueWorker(SoakClients clients, Ledger ledger) {
        consumer = clients.worker(ledger.topic());
        consumer.subscribe(List.of(ledger.topic()));
        reader = ledger.reader("worker");
    }

    @Override
    public long run() {
        var accepted = new ArrayList<ConsumerRecord<String, String>>();
        for (var job : consumer.poll(SoakClients.POLL)) {
            int number = Ledger.number(job.value());
            if (confirmed.get(number)) reader.report(Anomaly.READ_AGAIN, job);
            boolean fails = number % 20 == 0 && job.deliveryCount().orElseThrow() == 1;
            consumer.acknowledge(job, fails ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
            if (!fails) accepted.add(job);
        }
        accepted.forEach(reader::onRead);
        consumer.commitSync().forEach((partition, failure) -> {
            if (failure.isPresent()) return; // these jobs may come again
            for (var job : accepted)
                if (job.partition() == partition.partition()) confirmed.set(Ledger.number(job.value()));
        });
        return 0;
    }
}
