package io.millrace.broker.split;

import io.millrace.model.activity.ClientIdentity;
import io.millrace.wire.Partitioner;
import java.util.regex.Pattern;

/// What a client does by default, as far as its name tells.
enum ClientLibrary {
    JAVA(Partitioner.MURMUR2),
    LIBRDKAFKA(Partitioner.CRC32),

    /// Before version 2.10, it asks for no metadata after losing its last connection, unless a request has failed.
    OLD_LIBRDKAFKA(Partitioner.CRC32),
    /// librdkafka without a client id. kcat exits when its last connection is closed.
    KCAT(Partitioner.CRC32),
    SARAMA(Partitioner.FNV1A),
    /// Before version 2.1, it repeats no request by default. So it is left to refresh its metadata by itself.
    OLD_KAFKA_PYTHON(Partitioner.MURMUR2),
    OTHER(Partitioner.MURMUR2),
    /// Such as KafkaJS, which partitions its records anew when it retries.
    UNNAMED(Partitioner.MURMUR2);

    /// Some bindings put their own version before that of librdkafka.
    private static final Pattern BEFORE_2_10 = Pattern.compile("(^|rdkafka-)v?(1\\.\\d+|2\\.\\d)\\.(?!.*rdkafka)");

    private final Partitioner partitioner;

    ClientLibrary(Partitioner partitioner) {
        this.partitioner = partitioner;
    }

    static ClientLibrary of(ClientIdentity client) {
        var software = client.software();
        if (software.equals("apache-kafka-java")) return JAVA;
        if (software.equals("librdkafka") && client.clientId().equals("rdkafka")) return KCAT;
        if (software.contains("rdkafka") || software.startsWith("confluent-kafka"))
            return BEFORE_2_10.matcher(client.version()).find() ? OLD_LIBRDKAFKA : LIBRDKAFKA;
        if (software.equals("sarama") || client.clientId().equals("sarama")) return SARAMA;
        if (!software.isEmpty()) return OTHER;
        return client.clientId().startsWith("kafka-python") ? OLD_KAFKA_PYTHON : UNNAMED;
    }

    Partitioner partitioner() {
        return partitioner;
    }

    boolean survivesDisconnect() {
        return this != KCAT && this != OLD_KAFKA_PYTHON;
    }

    /// Whether it certainly asks for metadata when a connection ends during a request. The others have to get an
    /// error.
    boolean refreshesOnDisconnect() {
        return this == JAVA || this == LIBRDKAFKA || this == OLD_LIBRDKAFKA;
    }

    /// Whether nothing makes it ask for metadata while it is idle; see [StaleWriters].
    boolean missesGrowthWhenIdle() {
        return this == OLD_LIBRDKAFKA || this == KCAT || this == SARAMA || this == OLD_KAFKA_PYTHON;
    }
}
