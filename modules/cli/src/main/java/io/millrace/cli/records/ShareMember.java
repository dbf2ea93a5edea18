package io.millrace.cli.records;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.WakeupException;

/// A member of a share group whose calls a [StopRequest] may interrupt. Belongs to one thread.
///
/// @param consumer acknowledges explicitly
record ShareMember(ShareConsumer<byte[], byte[]> consumer, StopRequest stopRequest) {

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(250);

    /// The records that the group delivers within a moment; none if that is interrupted.
    List<ConsumerRecord<byte[], byte[]>> poll() {
        try {
            var records = new ArrayList<ConsumerRecord<byte[], byte[]>>();
            consumer.poll(POLL_TIMEOUT).forEach(records::add);
            return records;
        } catch (WakeupException e) {
            if (!stopRequest.isRequested()) throw e;
            return List.of();
        }
    }

    /// Sends the acknowledgements. Returns the first failure.
    Optional<KafkaException> commit() {
        var failure = new AtomicReference<KafkaException>();
        stopRequest.commit(() -> consumer.commitSync().values().stream()
                .flatMap(Optional::stream)
                .findFirst()
                .ifPresent(failure::set));
        return Optional.ofNullable(failure.get());
    }
}
