package io.millrace.link.sync;

import io.millrace.link.cluster.LocalCluster;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.LinkCommand;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.DeadLetterSources;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.MirroredTopic;
import io.millrace.model.Task;
import io.millrace.model.link.MirrorState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Gives the mirrors of dead-letter topics their sources, from which the rights to read and redrive them follow.
///
/// Invariant: a source grants something only if its topic is a mirror of the same link. So another cluster cannot
/// hand out rights on the topics of this cluster.
final class DeadLetterSync {

    private DeadLetterSync() {}

    static Task<List<ControllerResponse>> run(LocalCluster cluster, Link link, SourceSnapshot snapshot) {
        var image = cluster.image();
        var mirrors = new TreeMap<String, MirroredTopic>();
        for (var mirror : MirroredTopic.of(image, link.id(), state -> state != MirrorState.RECEIVING))
            mirrors.put(mirror.origin().topic(), mirror);
        var commands = new ArrayList<LinkCommand>();
        for (var mirror : mirrors.values()) {
            var theirs =
                    snapshot.report().rights().deadLetters().get(mirror.origin().topicId());
            if (theirs == null || !mirror.state().isCopying() || theirs.all().size() > DeadLetterSources.MAX_SOURCES)
                continue;
            var renaming = new Renaming(mirror.origin().topic(), mirror.name());
            var sources = theirs.all().stream()
                    .map(source -> local(source, mirrors.get(source.topic()), renaming))
                    .toList();
            // the source does not know the origin of dead letters that were forwarded to it
            var own = image.provenance().deadLetterSources(mirror.id()).all().stream()
                    .filter(source -> source.kind() != DeadLetterSource.Kind.CLAIMED)
                    .toList();
            var wanted =
                    new DeadLetterSources(theirs.isAutomatic(), own, theirs.scannedPartitions()).with(sources, image);
            if (!wanted.equals(image.provenance().deadLetterSources(mirror.id())))
                commands.add(new LinkCommand.FollowDeadLetters(link.id(), mirror.id(), wanted));
        }
        return Task.collect(commands, cluster::change);
    }

    private static DeadLetterSource local(DeadLetterSource source, @Nullable MirroredTopic mirror, Renaming renaming) {
        if (mirror == null || !mirror.origin().mayHaveId(source.topicId()))
            return new DeadLetterSource(
                    DeadLetterSource.Kind.CLAIMED, "", renaming.toLocal(source.topic()), Uuid.ZERO_UUID, "");
        var view = source.view().isEmpty() ? "" : renaming.toLocal(source.view());
        return new DeadLetterSource(source.kind(), source.group(), mirror.name(), mirror.id(), view);
    }
}
