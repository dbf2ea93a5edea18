package io.millrace.tiering.restore;

import io.millrace.config.ConfigValues;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.model.Failure;
import io.millrace.model.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// The settings of a topic that has the records of several topics. What somebody has set in a later topic holds,
/// unless it would delete the records of an earlier topic sooner.
final class MergedSettings {

    private MergedSettings() {}

    /// Fails if the records of these topics do not fit into one topic.
    ///
    /// @return the first source, with the settings for all
    static Task<TopicSource> of(List<TopicSource> sources, RestoreWarnings warnings) {
        var merged = sources.getFirst();
        var resource = ConfigResource.topic(merged.topic().name());
        int partitions = merged.topic().partitions().size();
        for (var later : sources.subList(1, sources.size())) {
            var own = later.backup().image().config(resource);
            int laterPartitions = later.topic().partitions().size();
            var policy = TopicSettings.CLEANUP_POLICY;
            if (own.containsKey(policy.name())
                    && !later.values().get(policy).equals(merged.values().get(policy)))
                return refuse("another cleanup.policy");
            if (later.hasDelays() && laterPartitions > partitions) return refuse("delays and more partitions");
            if (laterPartitions != partitions)
                warnings.add(
                        "the later topic had %d partitions instead of %d, so records that producers had queued%s may be late or in other partitions than their keys; see auto.create.topics.keep.partitions"
                                .formatted(
                                        laterPartitions,
                                        partitions,
                                        later.hasDelays() ? ", and delayed records," : ""));

            var changes = new ArrayList<MetadataRecord>();
            for (var setting : new TreeMap<>(own).entrySet()) {
                if (deletesSooner(setting.getKey(), later.values(), merged.values()))
                    warnings.add(
                            "%s of the later topic is not kept: it could delete restored records".formatted(setting));
                else changes.add(new MetadataRecord.ConfigSet(resource, setting.getKey(), setting.getValue()));
            }
            merged = merged.after(changes);
        }
        return Task.of(merged);
    }

    /// As an unsigned number, -1 is the largest.
    private static boolean deletesSooner(String setting, ConfigValues later, ConfigValues earlier) {
        var time = TopicSettings.RETENTION;
        var size = TopicSettings.RETENTION_BYTES;
        var groups = TopicSettings.RETENTION_CONSUMERS;
        if (setting.equals(time.name()))
            return Long.compareUnsigned(
                            later.get(time).toMillis(), earlier.get(time).toMillis())
                    < 0;
        if (setting.equals(size.name())) return Long.compareUnsigned(later.get(size), earlier.get(size)) < 0;
        return setting.equals(groups.name())
                && !later.get(groups).isEmpty()
                && (earlier.get(groups).isEmpty() || !later.get(groups).containsAll(earlier.get(groups)));
    }

    private static Task<TopicSource> refuse(String difference) {
        return Task.failed(
                Failure.Kind.REFUSED,
                "the later topic of this name has %s; restore the earlier topic with --at and --as"
                        .formatted(difference));
    }
}
