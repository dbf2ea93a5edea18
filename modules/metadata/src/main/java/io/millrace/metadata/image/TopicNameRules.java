package io.millrace.metadata.image;

import io.millrace.model.PersistentTreeMap;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/// Validates topic names with Kafka's rules: 1 to 249 of `a-z A-Z 0-9 . _ -`, except `.` and `..`.
public final class TopicNameRules {

    public static final int MAX_LENGTH = 249;

    public static final String CONSUMER_OFFSETS = "__consumer_offsets";
    public static final String TRANSACTION_STATE = "__transaction_state";
    public static final String SHARE_GROUP_STATE = "__share_group_state";

    /// The records of all topics that are delivered later. Not a topic of Kafka.
    public static final String DELAYED_RECORDS = "__delayed_records";

    private static final String DELAYED_RECORDS_COPY = DELAYED_RECORDS + ".link.";

    /// The schemas of the registry. Not an internal topic: clients may write to it, as with Confluent's registry.
    public static final String SCHEMAS = "_schemas";

    /// Kafka's name for its metadata log. No such topic exists here, and none can be created.
    public static final String CLUSTER_METADATA = "__cluster_metadata";

    private static final Set<String> INTERNAL =
            Set.of(CONSUMER_OFFSETS, TRANSACTION_STATE, SHARE_GROUP_STATE, DELAYED_RECORDS);

    private TopicNameRules() {}

    public static boolean isInternal(String name) {
        return INTERNAL.contains(name) || isCopyOfDelayedRecords(name);
    }

    /// The mirror that a link has of its source's [#DELAYED_RECORDS].
    public static String copyOfDelayedRecords(String link) {
        return DELAYED_RECORDS_COPY + link;
    }

    public static boolean isCopyOfDelayedRecords(String name) {
        return name.startsWith(DELAYED_RECORDS_COPY);
    }

    /// Why `name` is not a valid topic name, with Kafka's message; empty when it is valid.
    public static Optional<String> validate(String name) {
        if (name.isEmpty()) return Optional.of("Topic name is invalid: the empty string is not allowed");
        if (name.equals(".")) return Optional.of("Topic name is invalid: '.' is not allowed");
        if (name.equals("..")) return Optional.of("Topic name is invalid: '..' is not allowed");
        if (name.length() > MAX_LENGTH)
            return Optional.of("Topic name is invalid: the length of '" + name
                    + "' is longer than the max allowed length " + MAX_LENGTH);
        if (!name.chars().allMatch(TopicNameRules::isAllowed))
            return Optional.of("Topic name is invalid: '" + name + "' contains one or more characters other than "
                    + "ASCII alphanumerics, '.', '_' and '-'");
        return Optional.empty();
    }

    /// Whether the names differ only in `.` and `_`, which are the same in metric names.
    public static boolean collide(String first, String second) {
        return !first.equals(second) && compareNormalized(first, second) == 0;
    }

    /// Whether any name can [#collide] with this name.
    public static boolean canCollide(String name) {
        return name.indexOf('.') >= 0 || name.indexOf('_') >= 0;
    }

    /// An order in which names that [#collide] are equal.
    public static int compareNormalized(String first, String second) {
        for (int i = 0; i < Math.min(first.length(), second.length()); i++) {
            int side = normalized(first.charAt(i)) - normalized(second.charAt(i));
            if (side != 0) return side;
        }
        return first.length() - second.length();
    }

    /// An empty map by name, in which names that [#collide] are neighbours.
    static <V> PersistentTreeMap<String, V> emptyNameIndex() {
        Comparator<String> normalized = TopicNameRules::compareNormalized;
        return PersistentTreeMap.empty(normalized.thenComparing(Comparator.naturalOrder()));
    }

    /// A name in a map from [#emptyNameIndex] that collides with `name`.
    static Optional<String> findCollision(PersistentTreeMap<String, ?> index, String name) {
        return index.entries(other -> compareNormalized(other, name))
                .map(entry -> entry.getKey())
                .filter(other -> collide(name, other))
                .findFirst();
    }

    private static char normalized(char c) {
        return c == '.' ? '_' : c;
    }

    private static boolean isAllowed(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || "._-".indexOf(c) >= 0;
    }
}
