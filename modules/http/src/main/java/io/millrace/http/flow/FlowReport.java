package io.millrace.http.flow;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// A part of the [FlowHistory] of one node, as it is sent to another node.
///
/// @param length how many samples the node has of those that were asked for; 0 if it takes none
public record FlowReport(int length, List<Entry> entries) {

    /// The first byte. A node of an older release answers every request with JSON, which begins with a quote.
    private static final byte VERSION = 1;

    private static final int NO_GROUP = -1;

    /// One series.
    ///
    /// @param isCut  whether samples are unknown for lack of memory
    /// @param values the newest sample first; it may have fewer samples than the report
    public record Entry(FlowKey key, boolean isCut, FloatBuffer values) {

        /// @param index of the value in a sample of a [FlowSeries]
        float get(int age, int index) {
            int at = age * FlowSeries.WIDTH + index;
            return at < values.limit() ? values.get(at) : Float.NaN;
        }

        private ByteBuffer encode() {
            var group = key.group();
            var name = group == null ? new byte[0] : group.getBytes(UTF_8);
            var out = ByteBuffer.allocate(
                    2 * Integer.BYTES + name.length + 2 * Long.BYTES + 1 + values.limit() * Float.BYTES);
            out.putInt(group == null ? NO_GROUP : name.length).put(name);
            out.putLong(key.topic().getMostSignificantBits())
                    .putLong(key.topic().getLeastSignificantBits());
            out.put((byte) (isCut ? 1 : 0)).putInt(values.limit());
            for (int i = 0; i < values.limit(); i++) out.putFloat(values.get(i));
            return out.flip();
        }

        private static Entry decode(ByteBuffer in) {
            int nameBytes = in.getInt();
            var name = new byte[Math.max(0, nameBytes)];
            in.get(name);
            var key = new FlowKey(
                    nameBytes == NO_GROUP ? null : new String(name, UTF_8), new Uuid(in.getLong(), in.getLong()));
            boolean isCut = in.get() != 0;
            var values = new float[in.getInt()];
            for (int i = 0; i < values.length; i++) values[i] = in.getFloat();
            return new Entry(key, isCut, FloatBuffer.wrap(values));
        }
    }

    public ByteBuffer encode() {
        var encoded = entries.stream().map(Entry::encode).toList();
        var out = ByteBuffer.allocate(1
                + Integer.BYTES
                + encoded.stream().mapToInt(ByteBuffer::remaining).sum());
        out.put(VERSION).putInt(length);
        for (var entry : encoded) out.put(entry);
        return out.flip();
    }

    /// Empty if the response is from a release that keeps no such samples.
    public static Optional<FlowReport> decode(ByteBuffer response) {
        var in = response.duplicate();
        if (!in.hasRemaining() || in.get() != VERSION) return Optional.empty();
        int length = in.getInt();
        var entries = new ArrayList<Entry>();
        while (in.hasRemaining()) entries.add(Entry.decode(in));
        return Optional.of(new FlowReport(length, entries));
    }
}
