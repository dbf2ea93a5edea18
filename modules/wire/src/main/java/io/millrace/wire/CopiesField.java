package io.millrace.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;

/// For the disk quotas of which other topics the records of a partition count, as a tagged field of
/// DescribeLogDirs. The leaders of dead-letter topics and of `__delayed_records` have it. Other clients ignore it.
public final class CopiesField {

    private static final short FIRST_VERSION_WITH_TAGS = 2;

    /// Records that count once for each prefix with which any of these topics begins.
    public record Copies(List<String> topics, long sizeBytes) {
        public Copies {
            topics = List.copyOf(topics);
        }
    }

    private CopiesField() {}

    /// Writes a line for each item: the size and the topics, with spaces between them.
    ///
    /// @param version the version of the response
    public static void write(List<Copies> copies, DescribeLogDirsPartition partition, short version) {
        if (copies.isEmpty() || version < FIRST_VERSION_WITH_TAGS) return;
        var text = copies.stream()
                .map(each -> each.sizeBytes() + " " + String.join(" ", each.topics()))
                .collect(Collectors.joining("\n"));
        PrivateTag.COPIES.add(text.getBytes(UTF_8), partition);
    }

    public static List<Copies> read(DescribeLogDirsPartition partition) {
        return PrivateTag.COPIES
                .findText(partition)
                .orElse("")
                .lines()
                .map(line -> List.of(line.split(" ", -1)))
                .map(words -> new Copies(words.subList(1, words.size()), Long.parseLong(words.getFirst())))
                .toList();
    }
}
