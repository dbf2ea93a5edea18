package io.millrace.broker.split;

import io.millrace.model.activity.ClientIdentity;
import io.millrace.wire.Partitioner;

/// What a client does by default, as far as its name tells.
enum ClientLibrary {
    JAVA(Partitioner.MURMUR2),
    LIBRDKAFKA(Partitioner.CRC32),
    /// librdkafka without a client id. kcat exits when its last connection is closed.
    KCAT(Partitioner.CRC32),
    SARAMA(Partitioner.FNV1A),
    OTHER(Partitioner.MURMUR2),
    /// Such as KafkaJS, which partitions its records anew when it retries.
    UNNAMED(Partitioner.MURMUR2);

    private final Partitioner partitioner;

    ClientLibrary(Partitioner partitioner) {
        this.partitioner = partitioner;
    }

    static ClientLibrary of(ClientIdentity client) {
        var software = client.software();
        if (software.equals("apache-kafka-java")) return JAVA;
        if (software.equals("librdkafka") && client.clientId().equals("rdkafka")) return KCAT;
        if (software.contains("rdkafka") || software.startsWith("confluent-kafka")) return LIBRDKAFKA;
        if (software.equals("sarama") || client.clientId().equals("sarama")) return SARAMA;
        return software.isEmpty() ? UNNAMED : OTHER;
    }

    Partitioner partitioner() {
        return partitioner;
    }

    /// Whether it certainly asks for metadata when a connection ends. The others have to get an error.
    boolean refreshesOnDisconnect() {
        return this == JAVA || this == LIBRDKAFKA;
    }
}
