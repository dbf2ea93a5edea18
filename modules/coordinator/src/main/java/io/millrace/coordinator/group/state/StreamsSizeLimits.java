package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.state.StreamsGroupMember.Profile;
import io.millrace.coordinator.topology.StreamsTopology;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Limits on what members of streams groups send, so that it fits into records and memory stays bounded.
public final class StreamsSizeLimits {

    /// For the lengths and numbers that are stored with a name.
    private static final int OVERHEAD_BYTES = 12;

    /// The memory of a reported offset, without the name of its subtopology.
    private static final int OFFSET_BYTES = 128;

    /// The records of every member repeat these ids. Kafka Streams uses numbers.
    private static final int MAX_SUBTOPOLOGY_ID_CHARS = 100;

    private StreamsSizeLimits() {}

    /// Whether it fits into its record.
    public static boolean fits(StreamsTopology topology, GroupCoordinatorConfig config) {
        long bytes = 0;
        for (var subtopology : topology.subtopologies()) {
            if (subtopology.id().length() > MAX_SUBTOPOLOGY_ID_CHARS) return false;
            bytes += bytes(subtopology.id()) + bytes(subtopology.sources()) + bytes(subtopology.repartitionSinks());
            for (var topic : subtopology.internalTopics())
                bytes += bytes(topic.name())
                        + bytes(topic.configs().keySet())
                        + bytes(topic.configs().values());
            for (var joined : subtopology.copartitions())
                bytes += OVERHEAD_BYTES
                        + (long) Short.BYTES
                                * (joined.sources().size()
                                        + joined.repartitionSources().size());
        }
        return bytes <= config.sizes().maxStoredBytes();
    }

    /// Whether it fits into its record.
    public static boolean fits(Profile profile, GroupCoordinatorConfig config) {
        return bytes(profile) <= config.sizes().maxStoredBytes();
    }

    /// Whether the group stays within its limit when this member is added or replaced. Reported offsets may
    /// fill only half of it, so that they do not keep new members out.
    public static boolean fitsGroup(StreamsGroup group, StreamsGroupMember member, GroupCoordinatorConfig config) {
        var before = group.members().get(member.id());
        if (member.equals(before)) return true;
        long bytes = group.memberBytes() + bytes(member) - (before == null ? 0 : bytes(before));
        long maxBytes = RecordSizeLimits.maxGroupBytes(config);
        boolean hasOffsets = !member.reports().offsets().isEmpty()
                || !member.reports().endOffsets().isEmpty();
        return bytes <= (hasOffsets ? maxBytes / 2 : maxBytes);
    }

    static long bytes(StreamsGroupMember member) {
        long bytes = bytes(member.id()) + bytes(member.profile());
        for (var offsets : List.of(member.reports().offsets(), member.reports().endOffsets()))
            for (var task : offsets.keySet())
                bytes += OFFSET_BYTES + task.subtopology().length();
        return bytes;
    }

    private static long bytes(Profile profile) {
        return bytes(profile.instanceId())
                + bytes(profile.rack())
                + bytes(profile.client().id())
                + bytes(profile.process())
                + (profile.endpoint() == null ? 0 : bytes(profile.endpoint().host()))
                + bytes(profile.tags().keySet())
                + bytes(profile.tags().values());
    }

    private static long bytes(Collection<String> texts) {
        return texts.stream().mapToLong(StreamsSizeLimits::bytes).sum();
    }

    /// A text that cannot be stored exceeds every limit.
    private static long bytes(@Nullable String text) {
        if (!RecordSizeLimits.fits(text)) return Integer.MAX_VALUE;
        return OVERHEAD_BYTES + (text == null ? 0L : text.getBytes(StandardCharsets.UTF_8).length);
    }
}
