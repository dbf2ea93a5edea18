package io.millrace.metadata.image;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a quota applies to: a user, a client id, both, an IP address, or topics with a common prefix.
///
/// @param parts entity type, such as `user`, to name, where [#DEFAULT] stands for the default quota
public record QuotaEntity(SortedMap<String, String> parts) implements Comparable<QuotaEntity> {

    public static final String USER = "user";
    public static final String CLIENT_ID = "client-id";
    public static final String IP = "ip";

    /// Not in Kafka: the topics whose names begin with the name of the entity.
    public static final String TOPIC_PREFIX = "topic-prefix";

    /// The name for all entities of a type without a quota of their own.
    public static final String DEFAULT = "";

    public QuotaEntity {
        parts = Collections.unmodifiableSortedMap(new TreeMap<>(parts));
    }

    /// The entity of a user, a client id, or both; null leaves one out.
    public static QuotaEntity ofClient(@Nullable String user, @Nullable String clientId) {
        var parts = new TreeMap<String, String>();
        if (user != null) parts.put(USER, user);
        if (clientId != null) parts.put(CLIENT_ID, clientId);
        return new QuotaEntity(parts);
    }

    public static QuotaEntity ofIp(String address) {
        return new QuotaEntity(new TreeMap<>(Map.of(IP, address)));
    }

    public static QuotaEntity ofTopicPrefix(String prefix) {
        return new QuotaEntity(new TreeMap<>(Map.of(TOPIC_PREFIX, prefix)));
    }

    /// Compares part by part, type before name, so that only equal entities are the same key of a sorted map.
    @Override
    public int compareTo(QuotaEntity other) {
        if (parts.size() == 1 && other.parts.size() == 1) { // the usual case takes no iterators
            var type = parts.firstKey();
            var otherName = other.parts.get(type);
            if (otherName != null) return parts.getOrDefault(type, DEFAULT).compareTo(otherName);
        }
        var ours = parts.entrySet().iterator();
        var theirs = other.parts.entrySet().iterator();
        while (ours.hasNext() && theirs.hasNext()) {
            var our = ours.next();
            var their = theirs.next();
            int side = our.getKey().compareTo(their.getKey());
            if (side == 0) side = our.getValue().compareTo(their.getValue());
            if (side != 0) return side;
        }
        return Integer.compare(parts.size(), other.parts.size());
    }
}
