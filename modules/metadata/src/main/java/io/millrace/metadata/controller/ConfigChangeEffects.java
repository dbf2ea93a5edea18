package io.millrace.metadata.controller;

import io.millrace.config.ServerSettings;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ConfigUnset;
import io.millrace.metadata.image.Topic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Adds the partition changes that follow from a config change to its records.
///
/// When a node is drained (`leadership.allowed=false`), its leaderships move to other nodes. When
/// `min.insync.replicas` is lowered, the high watermark may advance again; replicas outside the ISR then lose
/// their eligibility as leaders. When tiering is switched off for a topic that awaits a backup, it gets leaders.
final class ConfigChangeEffects {

    private static final Set<String> SETTINGS_WITH_EFFECT =
            Set.of(ServerSettings.LEADERSHIP_ALLOWED.name(), TopicSettings.MIN_INSYNC_REPLICAS.name());

    private ConfigChangeEffects() {}

    static ControllerResult addTo(ClusterImage image, ControllerResult result) {
        var records = new ArrayList<>(result.records());
        records.addAll(AdoptedTopics.release(image, result.records()));
        if (records.stream().noneMatch(ConfigChangeEffects::affectsPartitions)) return result;
        var changed = image.after(records, image.index());
        var isrRules = new LeaderAndIsrRules(changed);
        records.addAll(isrRules.applyTo(affectedTopics(changed, records), isrRules::withCurrentNodes));
        return new ControllerResult(records, result.response());
    }

    /// The settings of a topic affect only that topic.
    private static Collection<Topic> affectedTopics(ClusterImage image, List<MetadataRecord> records) {
        var names = new LinkedHashSet<String>();
        for (var record : records) {
            if (!affectsPartitions(record)) continue;
            var resource = switch (record) {
                case ConfigSet set -> set.resource();
                case ConfigUnset unset -> unset.resource();
                default -> ConfigResource.ALL_BROKERS;
            };
            if (resource.kind() != ConfigResource.Kind.TOPIC) return image.topics();
            names.add(resource.name());
        }
        return names.stream().flatMap(name -> image.topic(name).stream()).toList();
    }

    private static boolean affectsPartitions(MetadataRecord record) {
        return switch (record) {
            case ConfigSet set -> SETTINGS_WITH_EFFECT.contains(set.name());
            case ConfigUnset unset -> SETTINGS_WITH_EFFECT.contains(unset.name());
            case MetadataRecord.BackupAwaited _ -> true;
            default -> false;
        };
    }
}
