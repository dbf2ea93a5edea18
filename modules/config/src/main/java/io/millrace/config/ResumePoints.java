package io.millrace.config;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The value of [GroupSettings#QUEUE_RESUME]: the first unfinished offsets of a deleted queue.
///
/// @param byTopic by the id of a topic or view, an offset for each partition
public record ResumePoints(Map<String, List<Long>> byTopic) {

    private static final Pattern TOPIC_ID = Pattern.compile("[A-Za-z0-9_-]{22}");
    private static final Pattern OFFSET = Pattern.compile("[0-9]{1,18}");

    /// @param text a valid value; null if there is none
    public static ResumePoints parse(@Nullable String text) {
        var byTopic = new TreeMap<String, List<Long>>();
        for (var item : GroupSettings.QUEUE_RESUME.parse(text == null ? "" : text)) {
            var fields = fields(item);
            byTopic.put(
                    fields.getFirst(),
                    fields.stream().skip(1).map(Long::valueOf).toList());
        }
        return new ResumePoints(byTopic);
    }

    static boolean isValid(List<String> items) {
        return items.stream()
                .map(ResumePoints::fields)
                .allMatch(fields -> TOPIC_ID.matcher(fields.getFirst()).matches()
                        && fields.stream().skip(1).allMatch(OFFSET.asMatchPredicate()));
    }

    private static List<String> fields(String item) {
        return List.of(item.split(":", -1));
    }

    /// The records before this offset were finished; 0 if none is known to be.
    public long offset(String topicId, int partition) {
        var offsets = byTopic.getOrDefault(topicId, List.of());
        return partition < offsets.size() ? offsets.get(partition) : 0;
    }

    /// The value of the setting.
    public String text() {
        var text = new StringBuilder();
        byTopic.forEach((id, offsets) -> {
            text.append(text.isEmpty() ? "" : ",").append(id);
            for (long offset : offsets) text.append(':').append(offset);
        });
        return text.toString();
    }
}
