package io.millrace.certificate;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/// Writes values in DER, the encoding of X.509 certificates (ITU-T X.690): a tag, the length, the content.
final class Der {

    private static final int BOOLEAN = 0x01;
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int OBJECT_IDENTIFIER = 0x06;
    private static final int UTF8_STRING = 0x0c;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;
    private static final int CONTEXT = 0x80;
    private static final int CONSTRUCTED = 0x20;

    private static final DateTimeFormatter LONG_TIME =
            DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter SHORT_TIME =
            DateTimeFormatter.ofPattern("uuMMddHHmmss'Z'").withZone(ZoneOffset.UTC);
    /// X.509 requires UTCTime, with its two digits for the year, before 2050, and GeneralizedTime from then on.
    private static final Instant END_OF_SHORT_TIME = Instant.parse("2050-01-01T00:00:00Z");

    private Der() {}

    static byte[] sequence(byte[]... values) {
        return value(SEQUENCE, values);
    }

    static byte[] set(byte[]... values) {
        return value(SET, values);
    }

    static byte[] integer(BigInteger number) {
        return value(INTEGER, number.toByteArray());
    }

    static byte[] bool(boolean isTrue) {
        return value(BOOLEAN, new byte[] {(byte) (isTrue ? 0xff : 0)});
    }

    static byte[] octetString(byte[] bytes) {
        return value(OCTET_STRING, bytes);
    }

    /// @param unusedBits how many bits at the end of `bytes` do not belong to the string
    static byte[] bitString(int unusedBits, byte... bytes) {
        return value(BIT_STRING, new byte[] {(byte) unusedBits}, bytes);
    }

    static byte[] utf8String(String text) {
        return value(UTF8_STRING, text.getBytes(UTF_8));
    }

    static byte[] time(Instant time) {
        return time.isBefore(END_OF_SHORT_TIME)
                ? value(UTC_TIME, SHORT_TIME.format(time).getBytes(US_ASCII))
                : value(GENERALIZED_TIME, LONG_TIME.format(time).getBytes(US_ASCII));
    }

    /// @param dotted an object identifier, such as `2.5.29.19`
    static byte[] objectIdentifier(String dotted) {
        var parts = dotted.split("\\.", -1);
        var content = new ByteArrayOutputStream();
        content.write(Integer.parseInt(parts[0]) * 40 + Integer.parseInt(parts[1]));
        for (int i = 2; i < parts.length; i++) writeBase128(Integer.parseInt(parts[i]), content);
        return value(OBJECT_IDENTIFIER, content.toByteArray());
    }

    /// Seven bits in each byte, the highest first. All but the last byte have the eighth bit set.
    private static void writeBase128(int number, ByteArrayOutputStream content) {
        int digits = Math.max(1, (38 - Integer.numberOfLeadingZeros(number)) / 7);
        for (int i = digits - 1; i > 0; i--) content.write(0x80 | ((number >>> (7 * i)) & 0x7f));
        content.write(number & 0x7f);
    }

    /// A value whose type follows from its number in the surrounding sequence: implicit tagging.
    static byte[] implicit(int number, byte[] content) {
        return value(CONTEXT | number, content);
    }

    /// The same, with the type of the value inside: explicit tagging.
    static byte[] explicit(int number, byte[] value) {
        return value(CONTEXT | CONSTRUCTED | number, value);
    }

    private static byte[] value(int tag, byte[]... contents) {
        int length = 0;
        for (var content : contents) length += content.length;
        var value = new ByteArrayOutputStream();
        value.write(tag);
        if (length < 0x80) {
            value.write(length);
        } else {
            int bytes = (39 - Integer.numberOfLeadingZeros(length)) / 8;
            value.write(0x80 | bytes);
            for (int i = bytes - 1; i >= 0; i--) value.write(length >>> (8 * i));
        }
        for (var content : contents) value.writeBytes(content);
        return value.toByteArray();
    }
}
