package io.millrace.metadata.controller;

import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ControllerResponse.CreatedTopic;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.ControllerResponse.TopicsCreated;
import io.millrace.metadata.command.LinkCommand.Creation;
import io.millrace.metadata.command.LinkCommand.FollowSource;
import io.millrace.metadata.command.LinkCommand.SourceTopic;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewPartitions;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.MirrorSet;
import io.millrace.metadata.image.MetadataRecord.SplitChanged;
import io.millrace.metadata.image.MetadataRecord.TopicDeleted;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.Split;
import io.millrace.model.link.MirrorState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Creates mirrors, and keeps their partitions and settings like those of their sources.
///
/// Invariant: a topic is created together with its settings and its [Mirror]. So no client writes to it, and no
/// default of this cluster deletes its records. Children are created together with their splits, so no group
/// begins them early.
final class MirrorCreation {

    private final TopicCreation topics;
    private final ConfigChanges configs;

    MirrorCreation(TopicCreation topics, ConfigChanges configs) {
        this.topics = topics;
        this.configs = configs;
    }

    ControllerResult follow(ClusterImage image, Link link, FollowSource command) {
        var records = new ArrayList<MetadataRecord>();
        var results = new ArrayList<CreatedTopic>();
        var missing = new LinkedHashMap<Uuid, SourceTopic>();
        var budget = new HeapBudget(image);
        var placement = new ReplicaPlacement(image, image.topics().size());
        for (var source : command.topics()) {
            var existing = MirroredTopic.find(image, source.id()).orElse(null);
            if (existing == null) {
                if (link.mode() != Link.Mode.ENDED && !image.wasDeleted(source.id())) missing.put(source.id(), source);
            } else if (existing.state().isCopying()) {
                configs.follow(image, existing.name(), source.settings(), records)
                        .ifPresent(error ->
                                results.add(TopicCreation.rejected(source.name(), error.code(), error.message())));
                if (source.partitions() > existing.topic().partitions().size()) {
                    var growth = new NewPartitions(
                            existing.name(),
                            source.partitions(),
                            null,
                            !source.splits().isEmpty());
                    var grown = PartitionCreation.create(image, growth, placement, budget, records);
                    results.add(TopicCreation.rejected(source.name(), grown.code(), grown.message()));
                    if (grown.code() != Errors.NONE) continue;
                }
                addSplits(source.id(), source.splits(), source.partitions(), records);
            }
        }
        var requested = missing.values().stream()
                .map(source -> newTopic(source.name(), source.id(), source.partitions(), source.settings()))
                .toList();
        var state = initialState(image, link);
        for (var created : create(image, requested, command.defaults(), records)) {
            var source =
                    created.topic() == null ? null : missing.get(created.topic().id());
            if (source != null) {
                var mirrorState = source.origin().isDelayLog() ? MirrorState.COPYING : state;
                records.add(new MirrorSet(source.id(), new Mirror(link.id(), source.origin(), mirrorState, "")));
                addSplits(source.id(), source.splits(), source.partitions(), records);
            }
            results.add(created);
        }
        results.removeIf(result -> result.code() == Errors.NONE);
        return new ControllerResult(records, new TopicsCreated(results));
    }

    private static void addSplits(Uuid mirror, List<Split> splits, int partitions, List<MetadataRecord> records) {
        for (var split : splits) if (split.to() <= partitions) records.add(new SplitChanged(mirror, split));
    }

    /// A new topic joins the promotion of the whole link.
    private static MirrorState initialState(ClusterImage image, Link link) {
        var promoting = MirroredTopic.of(image, link.id(), MirrorState::isPromoting);
        return promoting.isEmpty() || !link.promotion().endsLink()
                ? MirrorState.COPYING
                : promoting.getFirst().state();
    }

    /// Deletes a mirror and creates it again, empty, with its views. Adds that to `records`.
    ControllerResult replace(ClusterImage image, MirroredTopic topic, Creation creation, List<MetadataRecord> records) {
        records.add(new TopicDeleted(topic.id()));
        var settings = new TreeMap<>(image.config(ConfigResource.topic(topic.name())));
        var asMirror = List.<MetadataRecord>of(
                new MirrorSet(creation.id(), topic.mirror().with(MirrorState.COPYING)));
        var created = create(image.after(records, image.index()), topic.name(), creation, settings, asMirror);
        if (created.response() instanceof Refused) return created;
        records.addAll(created.records());
        addSplits(creation.id(), topic.topic().splits().all(), creation.partitions(), records);
        for (var view : image.viewsOf(topic.id())) {
            // the first half of the id says which link owns the view
            var id = new Uuid(
                    view.id().getMostSignificantBits(),
                    view.id().getLeastSignificantBits() ^ creation.id().getLeastSignificantBits());
            records.add(new MetadataRecord.ViewCreated(new TopicView(view.name(), id, creation.id(), view.filter())));
            var creator = image.provenance().viewCreators().get(view.id());
            if (creator != null) records.add(new MetadataRecord.ViewCreatorSet(id, creator));
        }
        return ControllerResult.done(records);
    }

    /// Creates one topic, and adds `further` records if that succeeds.
    ControllerResult create(
            ClusterImage image,
            String name,
            Creation creation,
            SortedMap<String, String> settings,
            List<MetadataRecord> further) {
        var records = new ArrayList<MetadataRecord>();
        var requested = List.of(newTopic(name, creation.id(), creation.partitions(), settings));
        var created = create(image, requested, creation.defaults(), records).getFirst();
        if (created.code() != Errors.NONE)
            return ControllerResult.refused(created.code(), name + " cannot be created: " + created.message());
        records.addAll(further);
        return ControllerResult.done(records);
    }

    private List<CreatedTopic> create(
            ClusterImage image, List<NewTopic> requested, CreationDefaults defaults, List<MetadataRecord> records) {
        var result = topics.createForLink(
                image, new CreateTopics(requested, defaults, image.topics().size(), false));
        records.addAll(result.records());
        return ((TopicsCreated) result.response()).topics();
    }

    private static NewTopic newTopic(String name, Uuid id, int partitions, SortedMap<String, String> settings) {
        var entries = settings.entrySet().stream()
                .map(entry -> new ConfigEntry(entry.getKey(), entry.getValue()))
                .toList();
        return new NewTopic(name, id, partitions, -1, List.of(), entries);
    }
}
