package io.millrace.http.rest.message;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// Finds JSON strings whose bytes are the text itself: they have neither escapes nor characters beyond ASCII. Most
/// messages are like that, and need not be decoded.
final class PlainJsonText {

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /// Each has the same byte eight times.
    private static final long LOWEST_BITS = 0x0101_0101_0101_0101L;

    private static final long HIGHEST_BITS = LOWEST_BITS << 7;

    private PlainJsonText() {}

    /// The index of the closing quote; -1 if the string is not plain, or does not end.
    ///
    /// @param start after the opening quote
    static int endOf(byte[] json, int start) {
        int at = start;
        while (at + Long.BYTES <= json.length && isInside((long) LONGS.get(json, at))) at += Long.BYTES;
        for (; at < json.length; at++) {
            if (json[at] == '"') return at;
            if (json[at] < ' ' || json[at] == '\\') return -1; // the bytes of other characters are negative
        }
        return -1;
    }

    /// Whether all bytes from `start` to `end` are ASCII characters.
    static boolean isAscii(byte[] json, int start, int end) {
        int at = start;
        while (at + Long.BYTES <= end && ((long) LONGS.get(json, at) & HIGHEST_BITS) == 0) at += Long.BYTES;
        while (at < end && json[at] >= 0) at++;
        return at == end;
    }

    /// Whether none of eight bytes is a quote, a backslash, a control character or not ASCII. Subtracting more than a
    /// byte has sets its highest bit.
    private static boolean isInside(long bytes) {
        long controls = bytes - LOWEST_BITS * ' ';
        long quotes = (bytes ^ LOWEST_BITS * '"') - LOWEST_BITS;
        long backslashes = (bytes ^ LOWEST_BITS * '\\') - LOWEST_BITS;
        return ((bytes | controls | quotes | backslashes) & HIGHEST_BITS) == 0;
    }
}
