package io.millrace.tiering.restore;

import io.millrace.config.DeadLetterSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.owner.OwnedObject;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.backup.GroupOffsets;
import io.millrace.wire.FirstUse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/// What comes back with a topic that keeps its name: its views, the settings of its queues and groups, and the
/// owners of all these.
final class RelatedObjects {

    private RelatedObjects() {}

    /// The topics that clients have created by asking for the deleted views of `sources`.
    static List<Topic> inPlaceOfViews(List<TopicSource> sources, ClusterImage image) {
        return sources.stream()
                .flatMap(
                        source -> source.backup().image().viewsOf(source.topic().id()).stream())
                .flatMap(view -> image.topic(view.name()).stream())
                .filter(topic -> FirstUse.hasCreated(topic.id()))
                .distinct()
                .toList();
    }

    /// See [UndoCommand.ReplaceTopic#related]. Of two objects with one name, the newer comes back.
    ///
    /// @param replaced the topics that are deleted for `target`
    static List<MetadataRecord> records(
            List<TopicSource> sources, Uuid target, List<Uuid> replaced, StoreAccess access, RestoreWarnings warnings) {
        var now = access.image();
        var records = new ArrayList<MetadataRecord>();
        var views = new HashSet<String>();
        var groups = new HashSet<String>();
        for (var source : sources.reversed()) {
            var image = source.backup().image();
            for (var view : image.viewsOf(source.topic().id())) {
                if (now.readableTopic(view.name())
                        .filter(other -> !replaced.contains(now.sourceId(other.id())))
                        .isPresent())
                    warnings.add("the view %s is not restored, because its name is in use".formatted(view.name()));
                else if (views.add(view.name())) addView(image, view, newId(view, target, access), target, records);
            }
            for (var group : source.backup().groups())
                if (reads(group, source) && addGroup(image, group, groups, records))
                    warnOfDeadLetters(image, group.group(), access, warnings);
        }
        var topic = OwnedObject.topic(sources.getFirst().topic().name());
        // the last owner counts
        for (var source : sources) addOwner(source.backup().image(), topic, records);
        return records;
    }

    /// For a topic that comes back alone.
    static void warnOfAll(TopicSource source, ClusterImage now, RestoreWarnings warnings) {
        var image = source.backup().image();
        for (var view : image.viewsOf(source.topic().id()))
            warnings.add("the view %s is not restored".formatted(view.name()));
        for (var group : source.backup().groups()) {
            var resource = ConfigResource.group(group.group());
            if (reads(group, source)
                    && !image.config(resource).isEmpty()
                    && now.config(resource).isEmpty())
                warnings.add("the settings of the queue or group %s are not restored: %s"
                        .formatted(group.group(), new TreeMap<>(image.config(resource))));
        }
    }

    private static boolean reads(GroupOffsets group, TopicSource source) {
        return group.offsets().stream()
                .anyMatch(entry -> source.backup()
                        .image()
                        .sourceId(entry.partition().topicId())
                        .equals(source.topic().id()));
    }

    private static Uuid newId(TopicView view, Uuid target, StoreAccess access) {
        var id = ReservedTopics.newId((int) access.randomNumber(), access.randomNumber());
        return ReservedTopics.continues(target, view.source()) ? ReservedTopics.asContinuationOf(view.id(), id) : id;
    }

    private static void addView(
            ClusterImage image, TopicView view, Uuid id, Uuid target, List<MetadataRecord> records) {
        records.add(new MetadataRecord.ViewCreated(new TopicView(view.name(), id, target, view.filter())));
        var creator = image.provenance().viewCreators().get(view.id());
        if (creator != null) records.add(new MetadataRecord.ViewCreatorSet(id, creator));
        addOwner(image, OwnedObject.topic(view.name()), records);
    }

    /// Returns whether it has added a queue.
    private static boolean addGroup(
            ClusterImage image, GroupOffsets group, Set<String> added, List<MetadataRecord> records) {
        var resource = ConfigResource.group(group.group());
        if (image.config(resource).isEmpty() || !added.add(group.group())) return false;
        image.config(resource)
                .forEach((name, value) -> records.add(new MetadataRecord.ConfigSet(resource, name, value)));
        addOwner(image, OwnedObject.queue(group.group()), records);
        return group.isShareGroup();
    }

    private static void addOwner(ClusterImage image, OwnedObject object, List<MetadataRecord> records) {
        var ownership = image.owners().get(object);
        if (ownership != null) records.add(new MetadataRecord.OwnerSet(object, ownership));
    }

    private static void warnOfDeadLetters(
            ClusterImage image, String queue, StoreAccess access, RestoreWarnings warnings) {
        var now = access.image();
        var configured = image.config(ConfigResource.group(queue)).get(DeadLetterSettings.TOPIC.name());
        DeadLetterSettings.topicOf(
                        queue, configured, access.context().serverValues().apply(now))
                .flatMap(image::topic)
                .filter(topic -> now.topic(topic.name())
                        .filter(other -> other.id().equals(topic.id()) || ReservedTopics.isRestored(other.id()))
                        .isEmpty())
                .ifPresent(topic ->
                        warnings.add("for the dead letters of queue %s, type: millrace topic restore %s --merge"
                                .formatted(queue, topic.name())));
    }
}
