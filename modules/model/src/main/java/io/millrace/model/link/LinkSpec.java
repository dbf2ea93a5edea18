package io.millrace.model.link;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a link copies, and from where. Has no credentials.
///
/// @param from           `HOST:PORT` of brokers of the source, separated by commas; for a bridge to RabbitMQ, its
///                       URI without user and password
/// @param topics         the topics of the source that get a mirror
/// @param prefix         put before the name of each mirror; may be empty
/// @param groups         the consumer and share groups whose offsets are copied
/// @param startMs        the partitions that exist when it is given begin at this time, unless they are compacted; or
///                       [#FROM_BEGINNING]
/// @param bytesPerSecond the limit for the whole link; or [#UNLIMITED]
/// @param bridge         the options of a bridge to RabbitMQ; empty for a link between clusters
public record LinkSpec(
        String from,
        NamePatterns topics,
        String prefix,
        NamePatterns groups,
        boolean copiesSchemas,
        boolean copiesAcls,
        long startMs,
        long bytesPerSecond,
        SortedMap<String, String> bridge) {

    public static final long FROM_BEGINNING = -1;
    public static final long UNLIMITED = 0;

    public LinkSpec {
        bridge = Collections.unmodifiableSortedMap(new TreeMap<>(bridge));
    }

    /// A link with the defaults: all records, all groups, the schemas, and no ACLs.
    public static LinkSpec of(String from, NamePatterns topics, String prefix) {
        return new LinkSpec(
                from, topics, prefix, NamePatterns.ALL, true, false, FROM_BEGINNING, UNLIMITED, new TreeMap<>());
    }

    /// Whether the other side is RabbitMQ.
    public boolean isBridge() {
        return from.startsWith("amqp://") || from.startsWith("amqps://");
    }
}
