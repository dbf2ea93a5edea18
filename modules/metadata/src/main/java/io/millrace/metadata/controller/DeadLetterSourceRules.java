package io.millrace.metadata.controller;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.TopicCommand.AddDeadLetterSources;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.ReportScannedDeadLetters;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.DeadLetterSources;
import io.millrace.metadata.image.MetadataRecord.DeadLetterSourcesSet;
import io.millrace.metadata.image.Topic;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Decides changes of the sources of dead-letter topics.
final class DeadLetterSourceRules {

    private final TopicCreation topicCreation;

    DeadLetterSourceRules(TopicCreation topicCreation) {
        this.topicCreation = topicCreation;
    }

    /// A new topic gets its sources in the same entry of the log, so that it is never taken for a topic of a user.
    ControllerResult add(ClusterImage image, AddDeadLetterSources command) {
        if (!image.level().includes(ClusterLevel.PROVENANCE))
            return refused(Errors.UNSUPPORTED_VERSION, "the upgrade of the cluster is not complete");
        var existing = image.topic(command.topic());
        if (existing.isPresent()) return add(image, existing.get(), command.sources());
        var creation = command.creation();
        return creation == null
                ? refused(Errors.UNKNOWN_TOPIC_OR_PARTITION, "topic %s does not exist".formatted(command.topic()))
                : create(image, creation, command.sources());
    }

    private static ControllerResult add(ClusterImage image, Topic topic, List<DeadLetterSource> sources) {
        if (!image.ownPolicy(topic.name()).takesDeadLetters())
            return refused(Errors.POLICY_VIOLATION, "topic %s is not a dead-letter topic".formatted(topic.name()));
        var before = image.provenance().deadLetterSources(topic.id());
        var after = before.with(sources, image);
        if (after.all().size() > Math.max(before.all().size(), DeadLetterSources.MAX_SOURCES))
            return refused(
                    Errors.POLICY_VIOLATION,
                    "topic %s has dead letters of %d sources, the limit: delete it, or choose another topic"
                            .formatted(topic.name(), DeadLetterSources.MAX_SOURCES));
        return change(topic.id(), before, after);
    }

    private ControllerResult create(ClusterImage image, CreateTopics creation, List<DeadLetterSource> sources) {
        var result = topicCreation.create(image, creation);
        var created =
                ((ControllerResponse.TopicsCreated) result.response()).topics().getFirst();
        var topic = created.topic();
        if (topic == null)
            return refused(
                    created.code(), "topic %s could not be created: %s".formatted(created.name(), created.message()));
        var records = new ArrayList<>(result.records());
        records.add(new DeadLetterSourcesSet(topic.id(), DeadLetterSources.AUTOMATIC.with(sources, image)));
        return new ControllerResult(records, new ControllerResponse.Done());
    }

    /// Names of topics that do not exist are left out: a header may have any text.
    static ControllerResult onScanned(ClusterImage image, ReportScannedDeadLetters command) {
        var before = image.provenance().deadLetterSources(command.topic());
        boolean isNeeded = image.level().includes(ClusterLevel.PROVENANCE)
                && image.topic(command.topic()).isPresent()
                && before.needsScan(command.partition());
        if (!isNeeded) return ControllerResult.responseOnly(new ControllerResponse.Done());
        var claimed = command.claimed().stream()
                .flatMap(name -> image.topic(name).stream())
                .map(DeadLetterSource::claimed)
                .filter(source -> !before.all().contains(source))
                .limit(Math.max(0, DeadLetterSources.MAX_SOURCES - before.all().size()))
                .toList();
        return change(command.topic(), before, before.with(claimed, image).withScanned(command.partition()));
    }

    private static ControllerResult change(Uuid topic, DeadLetterSources before, DeadLetterSources after) {
        return after.equals(before)
                ? ControllerResult.responseOnly(new ControllerResponse.Done())
                : new ControllerResult(List.of(new DeadLetterSourcesSet(topic, after)), new ControllerResponse.Done());
    }

    private static ControllerResult refused(Errors code, String message) {
        return ControllerResult.refused(code, message);
    }
}
