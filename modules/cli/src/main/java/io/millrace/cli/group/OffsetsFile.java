package io.millrace.cli.group;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.StateNames;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.json.Json;
import io.millrace.model.UserText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Reads and writes the committed offsets of a group as a file.
///
/// Two formats are read: JSON as printed by `group describe --json`, whose other fields are ignored; and the CSV
/// export of Kafka's own tool, `topic,partition,offset`, with a first column for the group if it exported
/// several.
///
/// @param type    [GroupType#SHARE] for those of a share group, otherwise [GroupType#CLASSIC]
/// @param offsets by partition; null where the group had none
record OffsetsFile(GroupType type, SortedMap<TopicPartition, @Nullable OffsetAndMetadata> offsets) {

    private static final int MAX_BYTES = 64 << 20;

    /// @param group selects the lines of a file with several groups
    static OffsetsFile read(Path file, String group) throws CommandException {
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw CommandException.usage(file + " is larger than " + ByteSizeFormat.format(MAX_BYTES)
                        + ", too large for a file of offsets");
            }
            return parse(UserText.decode(Files.readAllBytes(file)), group);
        } catch (IOException e) {
            throw ErrorExplanation.ofFile(e, file);
        } catch (IllegalArgumentException | ArithmeticException e) {
            var formats = "use the output of 'group describe --json', or lines of TOPIC,PARTITION,OFFSET";
            throw CommandException.usage(file + ": " + ErrorExplanation.messageOf(e), formats, e);
        }
    }

    static OffsetsFile parse(String text, String group) {
        return text.stripLeading().startsWith("{")
                ? parseJson(text.getBytes(StandardCharsets.UTF_8))
                : new OffsetsFile(GroupType.CLASSIC, parseLines(text, group));
    }

    /// The JSON of one partition; `committed` is null if there is no offset.
    static Map<String, @Nullable Object> toJson(TopicPartition partition, @Nullable OffsetAndMetadata committed) {
        return Json.object(
                "topic", partition.topic(),
                "partition", partition.partition(),
                "committed", committed == null ? null : committed.offset(),
                "leaderEpoch",
                        committed == null ? null : committed.leaderEpoch().orElse(null),
                "metadata", committed == null ? null : committed.metadata());
    }

    private static OffsetsFile parseJson(byte[] text) {
        if (!(Json.parse(text) instanceof Map<?, ?> document)
                || !(document.get("offsets") instanceof List<?> entries)) {
            throw new IllegalArgumentException("no list \"offsets\"");
        }
        var offsets = new TreeMap<TopicPartition, @Nullable OffsetAndMetadata>(PartitionOffsets.ORDER);
        for (var entry : entries) {
            if (!(entry instanceof Map<?, ?> fields)
                    || !(fields.get("topic") instanceof String topic)
                    || !(fields.get("partition") instanceof Long partition)
                    || !fields.containsKey("committed")) {
                throw new IllegalArgumentException("an offset lacks topic, partition or committed");
            }
            offsets.put(new TopicPartition(topic, Math.toIntExact(partition)), parseOffset(fields));
        }
        boolean isShared = StateNames.format(GroupType.SHARE).equals(document.get("type"));
        return new OffsetsFile(isShared ? GroupType.SHARE : GroupType.CLASSIC, offsets);
    }

    private static @Nullable OffsetAndMetadata parseOffset(Map<?, ?> fields) {
        if (!(fields.get("committed") instanceof Long offset)) return null;
        Optional<Integer> epoch =
                fields.get("leaderEpoch") instanceof Long number ? Optional.of(number.intValue()) : Optional.empty();
        return new OffsetAndMetadata(offset, epoch, fields.get("metadata") instanceof String metadata ? metadata : "");
    }

    private static SortedMap<TopicPartition, @Nullable OffsetAndMetadata> parseLines(String text, String group) {
        var offsets = new TreeMap<TopicPartition, @Nullable OffsetAndMetadata>(PartitionOffsets.ORDER);
        for (var line : text.lines().filter(candidate -> !candidate.isBlank()).toList()) {
            var cells = Arrays.stream(line.split(",", -1))
                    .map(cell -> cell.strip().replaceAll("^\"|\"$", ""))
                    .toList();
            if (cells.size() < 3 || cells.size() > 4) throw new IllegalArgumentException("not an offset: " + line);
            if (cells.size() == 4 && !cells.getFirst().equals(group)) continue;
            var last = cells.subList(cells.size() - 3, cells.size());
            var partition = new TopicPartition(last.get(0), Integer.parseInt(last.get(1)));
            offsets.put(partition, new OffsetAndMetadata(Long.parseLong(last.get(2))));
        }
        return offsets;
    }
}
