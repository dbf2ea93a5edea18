package io.millrace.link.bridge.message;

import java.time.Instant;

/// A time in a header of a message. Many publishers put nanoseconds there, which exceed the JDK's types of time.
///
/// @param seconds since 1970, unsigned
public record AmqpTimestamp(long seconds) {

    /// The inverse of [#toString].
    static AmqpTimestamp parse(String text) {
        return new AmqpTimestamp(
                text.endsWith("Z") ? Instant.parse(text).getEpochSecond() : Long.parseUnsignedLong(text));
    }

    /// A date and time, or the number if there is no such date.
    @Override
    public String toString() {
        boolean isDate = seconds >= Instant.MIN.getEpochSecond() && seconds <= Instant.MAX.getEpochSecond();
        return isDate ? Instant.ofEpochSecond(seconds).toString() : Long.toUnsignedString(seconds);
    }
}
