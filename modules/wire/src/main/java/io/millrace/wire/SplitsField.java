package io.millrace.wire;

import io.millrace.model.Split;
import io.millrace.model.Splits;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Optional;
import org.apache.kafka.common.protocol.Message;
import org.jspecify.annotations.Nullable;

/// Where the keys of a topic belong, as a tagged field of its entry in a Metadata response: the length and the
/// name of its partitioner, and its splits. The response has it if the request has [PrivateTag#SPLITS].
///
/// @param partitioner null if the topic declares none
public record SplitsField(@Nullable Partitioner partitioner, Splits splits) {

    /// Adds the field, and returns `topic`.
    public <M extends Message> M addTo(M topic) {
        var name = StandardCharsets.UTF_8.encode(partitioner == null ? "" : partitioner.label());
        var bytes = ByteBuffer.allocate(1 + name.remaining() + splits.all().size() * Split.BYTES);
        bytes.put((byte) name.remaining()).put(name);
        for (var split : splits.all()) bytes.put(split.toBytes());
        return PrivateTag.SPLITS.add(bytes.array(), topic);
    }

    /// Empty in a response of Kafka, or of an older release.
    ///
    /// @throws IllegalArgumentException if the field is invalid
    public static Optional<SplitsField> read(Message topic) {
        return PrivateTag.SPLITS.find(topic, 1).map(in -> {
            var name = new byte[Math.min(Byte.toUnsignedInt(in.get()), in.remaining())];
            in.get(name);
            var splits = new ArrayList<Split>();
            while (in.hasRemaining()) splits.add(Split.read(in));
            return new SplitsField(
                    Partitioner.named(new String(name, StandardCharsets.UTF_8)).orElse(null), new Splits(splits));
        });
    }
}
