package io.millrace.metadata.image;

import org.jspecify.annotations.Nullable;

/// A resource with its own settings: a topic, a broker or all brokers, a group, or a client metrics subscription.
///
/// @param name the name of the topic, group or subscription; for brokers the id in decimal, or empty for all
///             brokers
public record ConfigResource(Kind kind, String name) implements Comparable<ConfigResource> {

    /// The kind of resource, with the codes of Kafka's protocol.
    public enum Kind {
        TOPIC(2),
        BROKER(4),
        CLIENT_METRICS(16),
        GROUP(32);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        /// @throws IllegalArgumentException when no kind has this code
        public static Kind of(int code) {
            for (var kind : values()) {
                if (kind.code == code) return kind;
            }
            throw new IllegalArgumentException("unknown config resource type: " + code);
        }
    }

    /// The cluster-wide defaults, which apply to all brokers without a value of their own.
    public static final ConfigResource ALL_BROKERS = new ConfigResource(Kind.BROKER, "");

    public static ConfigResource topic(String name) {
        return new ConfigResource(Kind.TOPIC, name);
    }

    public static ConfigResource broker(int id) {
        return new ConfigResource(Kind.BROKER, Integer.toString(id));
    }

    public static ConfigResource group(String name) {
        return new ConfigResource(Kind.GROUP, name);
    }

    @Override
    public int compareTo(ConfigResource other) {
        int byKind = kind.compareTo(other.kind);
        return byKind != 0 ? byKind : name.compareTo(other.name);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ConfigResource resource && kind == resource.kind && name.equals(resource.name);
    }

    /// The same in every process, unlike the hash code of an enum constant; see [BucketMap].
    @Override
    public int hashCode() {
        return 31 * name.hashCode() + kind.code();
    }
}
