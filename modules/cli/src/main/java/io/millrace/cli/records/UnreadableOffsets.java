package io.millrace.cli.records;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A range of offsets that a consumer cannot read: the records are corrupt, or a producer has sent a format that
/// the client does not understand.
///
/// @param end           one past the last unreadable offset; one past the first if the last is unknown
/// @param isQuarantined whether the broker has detected the corruption, and quarantined the records
record UnreadableOffsets(TopicPartition partition, long first, long end, boolean isQuarantined) {

    private static final String BROKER_MESSAGE = "Encountered corrupt message when fetching offset";

    /// Matches the messages of kafka-clients for corrupt records, which contain the partition. The exceptions have
    /// no type of their own.
    private static final Pattern MESSAGE_PATTERN = Pattern.compile("^(?:" + BROKER_MESSAGE + " \\d+ for topic-partition"
            + "|Record(?: batch)? for partition"
            + "|Received exception when fetching the next record from) (\\S+)-(\\d+)\\b.*");

    /// The partition with the corrupt record; empty if the exception has another cause.
    static Optional<TopicPartition> partitionOf(KafkaException thrown) {
        var matcher = MESSAGE_PATTERN.matcher(ErrorExplanation.messageOf(thrown));
        if (!matcher.matches()) return Optional.empty();
        return Optional.of(new TopicPartition(matcher.group(1), Integer.parseInt(matcher.group(2))));
    }

    /// Whether the broker refused to serve the record, rather than the client to read it.
    static boolean isRefusedByBroker(KafkaException thrown) {
        return ErrorExplanation.messageOf(thrown).startsWith(BROKER_MESSAGE);
    }

    /// The error message: which offsets cannot be read, and how to continue after them.
    ///
    /// @param group the consumer group of the user; null without one
    CommandException toException(@Nullable String group, KafkaException thrown) {
        var offsets = end - first > 1 ? "offsets %d to %d".formatted(first, end - 1) : "offset " + first;
        var message = "%s of %s, partition %d, cannot be read: %s"
                .formatted(offsets, partition.topic(), partition.partition(), reason(thrown) + untriedOffsets());
        var arguments = " %s --partition %d ".formatted(shellWord(partition.topic()), partition.partition());
        var hint = group == null
                ? "continue after that with: millrace consume" + arguments + "--from " + end
                : "continue after that with: millrace group reset-offsets %s --topic%s--to %d --execute"
                        .formatted(shellWord(group), arguments, end);
        return CommandException.failed(message, hint, thrown);
    }

    /// The reason. Records that only the client cannot read may have been sent like that; its exception says more.
    private String reason(KafkaException thrown) {
        if (isQuarantined) return "corrupt on the broker's disk, and quarantined there";
        var cause = thrown.getCause();
        return ErrorExplanation.messageOf(cause == null ? thrown : cause);
    }

    /// Mentions the offsets that [DamageSearch] has not tried.
    private String untriedOffsets() {
        return end - first > 3 ? "; some records in between may be readable: `millrace log verify` shows which" : "";
    }
}
