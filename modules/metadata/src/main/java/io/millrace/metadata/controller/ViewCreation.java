package io.millrace.metadata.controller;

import io.millrace.config.ViewSettings;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.filter.HeaderFilter;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// Decides the creation of the views of one command. A client creates one as a topic with the [ViewSettings].
final class ViewCreation {

    /// The maximum number of views of a topic.
    static final int MAX_VIEWS = 100;

    /// The result of [#create].
    sealed interface Result {

        record Created(TopicView view) implements Result {}

        record Refused(Errors code, String message) implements Result {}
    }

    private final ClusterImage image;

    /// How many views of a topic the command creates, by its id.
    private final Map<Uuid, Integer> created = new HashMap<>();

    ViewCreation(ClusterImage image) {
        this.image = image;
    }

    static boolean isView(NewTopic requested) {
        return requested.configs().stream().anyMatch(config -> isViewSetting(config.name()));
    }

    private static boolean isViewSetting(String name) {
        return ViewSettings.ALL.stream().anyMatch(key -> key.name().equals(name));
    }

    /// @param requested its name is valid, and not in use
    Result create(NewTopic requested) {
        if (!image.level().includes(ClusterLevel.VIEWS))
            return new Result.Refused(
                    Errors.UNSUPPORTED_VERSION,
                    "There are no views until all nodes run this release and the cluster is upgraded: "
                            + "type `millrace cluster upgrade`.");
        for (var config : requested.configs()) {
            if (!isViewSetting(config.name()) && !isCreator(config.name()))
                return new Result.Refused(
                        Errors.INVALID_CONFIG,
                        "A view has no settings but %s and %s: %s applies to its source."
                                .formatted(ViewSettings.SOURCE.name(), ViewSettings.FILTER.name(), config.name()));
        }
        if (TopicNameRules.isInternal(requested.name()))
            return new Result.Refused(
                    Errors.INVALID_TOPIC_EXCEPTION, requested.name() + " is the name of an internal topic.");
        var sourceName = value(requested, ViewSettings.SOURCE.name());
        if (image.view(sourceName).isPresent())
            return new Result.Refused(
                    Errors.INVALID_REQUEST, sourceName + " is a view itself; create the view from its source.");
        var source = image.topic(sourceName).orElse(null);
        if (source == null)
            return new Result.Refused(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION, "The source '" + sourceName + "' does not exist.");
        if (source.isInternal())
            return new Result.Refused(Errors.INVALID_REQUEST, "There are no views of the internal topic " + sourceName);
        if (image.viewsOf(source.id()).size() + created.getOrDefault(source.id(), 0) >= MAX_VIEWS)
            return new Result.Refused(
                    Errors.POLICY_VIOLATION, "%s has %d views, the limit.".formatted(sourceName, MAX_VIEWS));
        int partitions = source.partitions().size();
        if (!requested.assignments().isEmpty()
                || !(requested.partitions() == -1 || requested.partitions() == partitions))
            return new Result.Refused(
                    Errors.INVALID_PARTITIONS,
                    "A view has the partitions of its source, here %d: leave out their number.".formatted(partitions));
        return switch (HeaderFilter.parse(value(requested, ViewSettings.FILTER.name()))) {
            case HeaderFilter.Result.Valid(var filter) -> {
                if (filter.hasWordPattern() && !image.level().includes(ClusterLevel.LINKS))
                    yield new Result.Refused(
                            Errors.UNSUPPORTED_VERSION,
                            "Filters cannot use MATCHES until all nodes run this release and the cluster is upgraded: "
                                    + "type `millrace cluster upgrade`.");
                created.merge(source.id(), 1, Integer::sum);
                yield new Result.Created(new TopicView(requested.name(), requested.id(), source.id(), filter));
            }
            case HeaderFilter.Result.Invalid(var message) ->
                new Result.Refused(Errors.INVALID_CONFIG, "%s, %s.".formatted(ViewSettings.FILTER.name(), message));
        };
    }

    private boolean isCreator(String name) {
        return image.level().includes(ClusterLevel.PROVENANCE)
                && (name.equals(NewTopic.CREATOR) || name.equals(NewTopic.CREATOR_HOST));
    }

    /// Empty if the setting is missing or null.
    private static String value(NewTopic requested, String name) {
        return Objects.requireNonNullElse(requested.setting(name), "");
    }
}
