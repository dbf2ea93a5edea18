package io.millrace.link.bridge.message;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.kafka.common.utils.Utils;

/// A topic, exchange or queue at one end of a bridge. A message lists the places that it has left in a header, so
/// that no bridge copies it back.
///
/// An entry also covers the routing key and the body. Applications often pass the headers of a message on to the
/// messages that it causes, and these must not be taken for copies.
///
/// @param cluster the id or name of the cluster, with the virtual host if it has one
public record Place(String cluster, String name) {

    /// Headers exchanges ignore names that begin with `x-`.
    public static final String HEADER = "x-millrace-via";

    /// Older entries are dropped.
    private static final int MAX_ENTRIES = 16;

    private static final Pattern ENTRY = Pattern.compile("\\p{XDigit}{16}");
    private static final int CHECKSUM_DIGITS = 8;
    private static final int CRC32C_POLYNOMIAL = 0x82F63B78;

    /// The message as it leaves this place.
    public AmqpMessage stamp(AmqpMessage message) {
        var entries = new ArrayList<>(entries(message));
        entries.add(entryFor(message));
        var kept = entries.subList(Math.max(0, entries.size() - MAX_ENTRIES), entries.size());
        return message.withHeader(HEADER, String.join(",", kept));
    }

    /// How often the message has left this place.
    public int visits(AmqpMessage message) {
        var entries = entries(message);
        return entries.isEmpty() ? 0 : Collections.frequency(entries, entryFor(message));
    }

    /// A checksum of the cluster and the name.
    public int id() {
        return HexFormat.fromHexDigits(checksumWith(""));
    }

    /// The [#id] of each place that the message has left with its present body. If it had another routing key
    /// there, the number means nothing.
    public static List<Integer> idsVisitedBy(AmqpMessage message) {
        var entries = entries(message);
        if (entries.isEmpty()) return List.of();
        var body = checksum(message.body().duplicate());
        var ids = new ArrayList<Integer>();
        for (var entry : entries)
            if (entry.endsWith(body) && ENTRY.matcher(entry).matches())
                ids.add(checksumBefore(
                        Utils.utf8(message.routingKey()), HexFormat.fromHexDigits(entry, 0, CHECKSUM_DIGITS)));
        return ids;
    }

    /// Runs CRC-32C backwards over the last bytes of its input.
    private static int checksumBefore(byte[] suffix, int checksum) {
        int state = ~checksum;
        for (int i = suffix.length - 1; i >= 0; i--) {
            for (int bit = 0; bit < Byte.SIZE; bit++)
                state = state < 0 ? ((state ^ CRC32C_POLYNOMIAL) << 1) | 1 : state << 1;
            state ^= Byte.toUnsignedInt(suffix[i]);
        }
        return ~state;
    }

    private static List<String> entries(AmqpMessage message) {
        return message.headers().get(HEADER) instanceof String text ? List.of(text.split(",", MAX_ENTRIES)) : List.of();
    }

    private String entryFor(AmqpMessage message) {
        return checksumWith(message.routingKey()) + checksum(message.body().duplicate());
    }

    private String checksumWith(String routingKey) {
        return checksum(ByteBuffer.wrap(Utils.utf8(String.join("\0", cluster, name, routingKey))));
    }

    private static String checksum(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
