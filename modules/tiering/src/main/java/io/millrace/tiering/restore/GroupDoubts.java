package io.millrace.tiering.restore;

import static io.millrace.model.NameText.shellWord;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// What a restore cannot know about the positions of one consumer group in one topic or view, and the commands
/// with which an operator who knows better corrects them.
final class GroupDoubts {

    /// Further partitions get another warning.
    private static final int PARTITIONS_PER_WARNING = 16;

    enum Kind {
        NO_OFFSET("has no offset to continue from in some partitions, so its auto.offset.reset decides there:"
                + " `earliest` repeats what it had read, and `latest` skips what it had not."
                + " To continue after the restored records"),
        ONLY_LATER_OFFSET("has committed only in the later topic in some partitions, so it continues after the"
                + " restored records there. If it needs these records"),
        UNKNOWN_START("may have skipped the first records of the later topic. To read all records of the later topic"),
        KEPT_POSITION("may have skipped the first records of the later topic, but only if its client checks no leader"
                + " epochs, like KafkaJS and librdkafka before 2.1. To read all records of the later topic"),
        BEHIND("had not committed all records of the deleted topic. It reads them now, and then those of the later"
                + " topic again. If it had processed them"),
        UNCOMMITTED("was running, and may repeat the records that it had not committed yet."
                + " If it had processed them all");

        private final String text;

        Kind(String text) {
            this.text = text;
        }

        /// The advice up to the commands. Members that run may pass the offset before anybody reads the advice.
        /// A command that is meant to skip records would then rewind the group.
        private String advice() {
            return switch (this) {
                case NO_OFFSET, ONLY_LATER_OFFSET, UNKNOWN_START, KEPT_POSITION -> text + ", stop its members and type";
                case BEHIND, UNCOMMITTED ->
                    text + ", stop its members and see `millrace group describe`. Only for partitions in which it"
                            + " has not passed the offset after --to, type";
            };
        }
    }

    private final String group;
    private final String topic;

    /// The other offset that may be right, by partition.
    private final Map<Kind, Map<Integer, Long>> alternatives = new EnumMap<>(Kind.class);

    GroupDoubts(String group, String topic) {
        this.group = group;
        this.topic = topic;
    }

    /// Of several alternatives for a partition, the first counts.
    void add(Kind kind, int partition, long alternative) {
        alternatives.computeIfAbsent(kind, _ -> new TreeMap<>()).putIfAbsent(partition, alternative);
    }

    boolean has(Kind kind) {
        return alternatives.containsKey(kind);
    }

    void report(RestoreWarnings warnings) {
        alternatives.forEach((kind, offsets) -> offsets.entrySet().stream()
                .gather(Gatherers.windowFixed(PARTITIONS_PER_WARNING))
                .forEach(some -> warnings.add("group %s %s: %s".formatted(group, kind.advice(), commands(some)))));
    }

    private String commands(List<Map.Entry<Integer, Long>> offsets) {
        return offsets.stream()
                .map(entry -> command(group, topic, entry.getKey(), entry.getValue()))
                .collect(Collectors.joining(" && "));
    }

    /// The command that sets one offset.
    static String command(String group, String topic, int partition, long offset) {
        return "millrace group reset-offsets %s --topic=%s --partition %d --to %d --execute"
                .formatted(shellWord(group), topic, partition, offset);
    }
}
