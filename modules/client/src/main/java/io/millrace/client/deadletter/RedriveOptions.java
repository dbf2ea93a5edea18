package io.millrace.client.deadletter;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What a user wants of a redrive.
///
/// @param to            null for the share group that failed, and for the topic if no share group has written the
///                      dead letter
/// @param max           the most records to send
/// @param trustsHeaders whether dead letters are sent although the cluster does not confirm their source
/// @param isPreview     whether they are only counted
public record RedriveOptions(
        DeadLetterSelection selection, @Nullable Destination to, long max, boolean trustsHeaders, boolean isPreview) {

    /// Who gets the records.
    public enum Destination {

        /// Only the share group that could not process them.
        GROUP,

        /// Everybody who reads their topic.
        TOPIC;

        /// Empty unless it is `group` or `topic`.
        public static Optional<Destination> parse(String text) {
            return Arrays.stream(values())
                    .filter(each -> each.toString().equals(text))
                    .findFirst();
        }

        /// As users write it.
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
