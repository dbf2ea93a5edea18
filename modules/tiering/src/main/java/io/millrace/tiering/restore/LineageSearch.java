package io.millrace.tiering.restore;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.UndoImage;
import io.millrace.model.Task;
import io.millrace.model.storage.StorageQuery;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.wire.FirstUse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// Finds the [Lineage] that an operator asks for. Changes nothing. Belongs to one event loop.
final class LineageSearch {

    private final StoreAccess access;
    private final StorageQuery.RestoreTopic request;
    private final RestoreWarnings warnings;
    private final ClusterImage image;

    LineageSearch(StoreAccess access, StorageQuery.RestoreTopic request, RestoreWarnings warnings) {
        this.access = access;
        this.request = request;
        this.warnings = warnings;
        this.image = access.image();
    }

    Task<Lineage> run() {
        var live = image.topic(request.topic())
                .filter(topic -> !ReservedTopics.contains(image, topic.id()))
                .orElse(null);
        if (live == null) return withoutLiveTopic();
        if (request.deletedSinceMs() != null) return Task.of(new Lineage(List.of(), live));

        // a restored topic has the records of its predecessors already
        boolean follows = request.merges()
                ? !ReservedTopics.isRestored(live.id())
                : FirstUse.hasCreated(live.id()) && request.wantsLastState();
        var earlier =
                UndoImage.lastDeletion(image, live.name()).filter(_ -> follows).map(Deletion::topic);
        return chain(earlier.orElse(Uuid.ZERO_UUID), new ArrayList<>()).then(stored -> {
            if (!stored.isEmpty()) return Task.of(new Lineage(stored, live));
            return request.keepsName() ? Task.of(Lineage.NONE) : withoutLiveTopic();
        });
    }

    private Task<Lineage> withoutLiveTopic() {
        return new TopicSearch(access, request, warnings::add).run().then(found -> {
            var last = UndoImage.lastDeletion(image, request.topic()).filter(_ -> request.wantsLastState());
            if (found.isEmpty()) {
                last.ifPresent(warnings::onMissingTopic);
                return Task.of(Lineage.NONE);
            }
            var source = found.get();
            var id = source.topic().id();
            last.filter(deletion -> !deletion.topic().equals(id) && image.wasDeleted(id))
                    .ifPresent(warnings::onMissingTopic);
            if (request.wantsLastState() && image.topic(id).isPresent())
                warnings.add(
                        "this copies the topic %s as it is now. For deleted records give --deleted-since, and for an earlier topic of this name --at"
                                .formatted(request.topic()));

            var predecessor = UndoImage.lastDeletion(image, id)
                    .filter(deletion ->
                            request.wantsLastState() && deletion.name().equals(request.topic()))
                    .map(Deletion::predecessor);
            return chain(predecessor.orElse(Uuid.ZERO_UUID), new ArrayList<>(List.of(source)))
                    .map(stored -> new Lineage(stored, null));
        });
    }

    /// Puts a deleted topic and its predecessors before `later`.
    private Task<List<TopicSource>> chain(Uuid id, List<TopicSource> later) {
        var deletion = UndoImage.lastDeletion(image, id).orElse(null);
        if (deletion == null) {
            if (!later.isEmpty()) warnOfEarlierTopic(later.getFirst());
            return Task.of(later);
        }

        var byId = new StorageQuery.RestoreTopic(0, ObjectKeys.folder(id), "", null, false);
        return new TopicSearch(access, byId, warnings::add).run().then(found -> {
            found.ifPresentOrElse(later::addFirst, () -> warnings.onMissingTopic(deletion));
            return chain(deletion.predecessor(), later);
        });
    }

    private void warnOfEarlierTopic(TopicSource first) {
        long oldestMs = access.committedMs()
                - access.config().history().plus(access.config().deleteDelay()).toMillis();
        UndoImage.lastDeletion(first.backup().image(), first.topic().name())
                .filter(earlier -> earlier.clockMs() > oldestMs
                        && !ReservedTopics.isRestored(first.topic().id()))
                .ifPresent(earlier ->
                        warnings.add("an earlier topic of this name is not restored; for that, give --at %s --as NEW"
                                .formatted(Instant.ofEpochMilli(earlier.saved().wallMs()))));
    }
}
