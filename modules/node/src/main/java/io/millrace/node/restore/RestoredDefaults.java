package io.millrace.node.restore;

import io.millrace.config.ConfigValues;
import io.millrace.config.TopicDefaults;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.tiering.backup.Backup;
import java.util.ArrayList;
import java.util.List;

/// Keeps the defaults of topics that the lost nodes were started with, such as `log.retention.ms`. They become
/// settings of the whole cluster, so they also hold after a restart, and on nodes that join.
final class RestoredDefaults {

    private final Backup backup;
    private final List<MetadataRecord> records = new ArrayList<>();
    private final List<String> applied = new ArrayList<>();
    private final List<String> replaced = new ArrayList<>();

    /// @param startup what this node was started with; it comes before the backup
    RestoredDefaults(Backup backup, ConfigValues startup) {
        this.backup = backup;
        var defaults = backup.topicDefaults();
        if (defaults != null) defaults.forEach((name, value) -> add(TopicDefaults.of(name), value, startup));
    }

    /// @param synonyms the first has the unit of `value`
    private void add(List<TopicDefaults.ServerSynonym> synonyms, String value, ConfigValues startup) {
        var ofCluster = ConfigValues.of(backup.image().config(ConfigResource.ALL_BROKERS));
        if (synonyms.isEmpty() || isAnySet(synonyms, ofCluster)) return;
        var name = synonyms.getFirst().key().name();
        if (isAnySet(synonyms, startup)) {
            replaced.add(name + "=" + value);
        } else {
            applied.add(name + "=" + value);
            records.add(new ConfigSet(ConfigResource.ALL_BROKERS, name, value));
        }
    }

    private static boolean isAnySet(List<TopicDefaults.ServerSynonym> synonyms, ConfigValues values) {
        return synonyms.stream().anyMatch(synonym -> {
            var text = values.text(synonym.key().name());
            return text != null && !text.isEmpty();
        });
    }

    /// The image of the backup, with the defaults.
    ClusterImage image() {
        return backup.image().after(records, backup.image().index());
    }

    /// Lines for the report of the restore, each with its line break.
    String report() {
        if (backup.topicDefaults() == null)
            return "  WARNING: this backup lacks the old nodes' defaults of topics, such as log.retention.ms:"
                    + " those of this node apply\n";
        return line("defaults of the old nodes, now settings of the cluster", applied)
                + line("defaults of the old nodes that this node sets itself, as all others must", replaced);
    }

    private static String line(String label, List<String> settings) {
        return settings.isEmpty() ? "" : "  " + label + ": " + String.join(", ", settings) + "\n";
    }
}
