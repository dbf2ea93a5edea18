package io.millrace.metadata.image;

import io.millrace.metadata.image.MetadataRecord.ExportsSet;
import io.millrace.metadata.image.MetadataRecord.LinkRecord;
import io.millrace.metadata.image.MetadataRecord.LinkRemoved;
import io.millrace.metadata.image.MetadataRecord.LinkSet;
import io.millrace.metadata.image.MetadataRecord.MirrorPartitionSet;
import io.millrace.metadata.image.MetadataRecord.MirrorSet;
import io.millrace.metadata.image.MetadataRecord.SharedProducerIdsUsed;
import io.millrace.model.PartitionId;
import io.millrace.model.PersistentTreeMap;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The links of a cluster, their mirrors, and what other clusters have asked of its topics. Immutable; images
/// share it until it changes.
public final class Links {

    private static final Comparator<PartitionId> BY_TOPIC =
            Comparator.comparing(PartitionId::topicId).thenComparingInt(PartitionId::index);

    static final Links NONE = new Links(
            PersistentTreeMap.empty(),
            PersistentTreeMap.empty(),
            PersistentTreeMap.empty(BY_TOPIC),
            PersistentTreeMap.empty(),
            0);

    private final PersistentTreeMap<Uuid, Link> links;
    private final PersistentTreeMap<Uuid, Mirror> mirrors;
    private final PersistentTreeMap<PartitionId, MirrorPartition> partitions;
    private final PersistentTreeMap<Uuid, List<Export>> exports;
    private final long sharedProducerIdsEnd;

    private Links(
            PersistentTreeMap<Uuid, Link> links,
            PersistentTreeMap<Uuid, Mirror> mirrors,
            PersistentTreeMap<PartitionId, MirrorPartition> partitions,
            PersistentTreeMap<Uuid, List<Export>> exports,
            long sharedProducerIdsEnd) {
        this.links = links;
        this.mirrors = mirrors;
        this.partitions = partitions;
        this.exports = exports;
        this.sharedProducerIdsEnd = sharedProducerIdsEnd;
    }

    public Collection<Link> all() {
        return links.values();
    }

    public Optional<Link> find(Uuid id) {
        return Optional.ofNullable(links.get(id));
    }

    public Optional<Link> find(String name) {
        return links.values().stream().filter(link -> link.name().equals(name)).findFirst();
    }

    /// Null if the topic has never been a mirror.
    public @Nullable Mirror mirror(Uuid topic) {
        return mirrors.get(topic);
    }

    /// Whether a link decides what the topic has, and clients do not.
    public boolean isReadOnly(Uuid topic) {
        var mirror = mirrors.get(topic);
        return mirror != null && !mirror.state().isDetached();
    }

    /// By topic id.
    public PersistentTreeMap<Uuid, Mirror> mirrors() {
        return mirrors;
    }

    public MirrorPartition partition(PartitionId id) {
        return partitions.getOrDefault(id, MirrorPartition.NEW);
    }

    public List<Export> exports(Uuid topic) {
        return exports.getOrDefault(topic, List.of());
    }

    /// By topic id.
    public Map<Uuid, List<Export>> exports() {
        return exports;
    }

    long sharedProducerIdsEnd() {
        return sharedProducerIdsEnd;
    }

    int size() {
        return links.size() + mirrors.size() + partitions.size() + exports.size();
    }

    void addRecords(List<MetadataRecord> records) {
        if (sharedProducerIdsEnd > 0) records.add(new SharedProducerIdsUsed(sharedProducerIdsEnd));
        links.values().forEach(link -> records.add(new LinkSet(link)));
        mirrors.forEach((topic, mirror) -> records.add(new MirrorSet(topic, mirror)));
        partitions.forEach((id, state) -> records.add(new MirrorPartitionSet(id, state)));
        exports.forEach((topic, ofTopic) -> records.add(new ExportsSet(topic, ofTopic)));
    }

    Links after(LinkRecord record) {
        long end = sharedProducerIdsEnd;
        return switch (record) {
            case LinkSet(var link) -> new Links(links.with(link.id(), link), mirrors, partitions, exports, end);
            case LinkRemoved(var id) -> new Links(links.without(id), mirrors, partitions, exports, end);
            case MirrorSet(var topic, var mirror) ->
                mirror == null
                        ? withoutMirror(topic)
                        : new Links(links, mirrors.with(topic, mirror), partitions, exports, end);
            case MirrorPartitionSet(var id, var state) ->
                new Links(links, mirrors, partitions.with(id, state), exports, end);
            case ExportsSet(var topic, var ofTopic) ->
                new Links(links, mirrors, partitions, exports.with(topic, ofTopic), end);
            case SharedProducerIdsUsed(long newEnd) -> new Links(links, mirrors, partitions, exports, newEnd);
        };
    }

    Links withoutTopic(Uuid topic) {
        var rest = mirrors.containsKey(topic) ? withoutMirror(topic) : this;
        if (!exports.containsKey(topic)) return rest;
        return new Links(links, rest.mirrors, rest.partitions, exports.without(topic), sharedProducerIdsEnd);
    }

    private Links withoutMirror(Uuid topic) {
        var others = partitions;
        for (var entry : partitions.entries(id -> id.topicId().compareTo(topic)).toList())
            others = others.without(entry.getKey());
        return new Links(links, mirrors.without(topic), others, exports, sharedProducerIdsEnd);
    }
}
