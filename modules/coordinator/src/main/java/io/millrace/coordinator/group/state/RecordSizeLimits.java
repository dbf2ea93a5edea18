package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.state.GroupRecord.GroupStored;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.model.ByteSizeText;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Limits on what clients send, so that it fits into records and memory stays bounded.
public final class RecordSizeLimits {

    /// Upper limit for the lengths and numbers of one member.
    private static final int OVERHEAD_BYTES = 40;

    /// The maximum size of a char in UTF-8.
    private static final int BYTES_PER_CHAR = 3;

    /// The maximum length of a stored string.
    private static final int MAX_TEXT_BYTES = 32_767;

    /// Limit of all members' metadata in a consumer group, in multiples of `maxStoredBytes`, the limit for one
    /// member.
    private static final int MAX_GROUP_METADATA_FACTOR = 16;

    public static final Refused NAMES_TOO_LONG =
            new Refused(Errors.INVALID_REQUEST, "the names in the request are too long to be stored");

    private RecordSizeLimits() {}

    /// Refuses a member of a consumer, share or streams group whose members have too much metadata together.
    public static Refused groupTooLarge(GroupCoordinatorConfig config) {
        return new Refused(
                Errors.GROUP_MAX_SIZE_REACHED,
                "the subscriptions of all members would take more than the limit of %s; divide the topics among several groups"
                        .formatted(ByteSizeText.format(maxGroupBytes(config))));
    }

    /// Why a classic group cannot become larger.
    ///
    /// @param what is too large, in the plural
    public static String classicGroupTooLarge(String what, long maxBytes) {
        return ("the %s of all members would take more than the limit of %s, which grows with the heap of the nodes up"
                        + " to a heap of 1 GiB; use fewer members or assignors, or divide the topics among several groups")
                .formatted(what, ByteSizeText.format(maxBytes));
    }

    static long maxGroupBytes(GroupCoordinatorConfig config) {
        return (long) MAX_GROUP_METADATA_FACTOR * config.sizes().maxStoredBytes();
    }

    /// Whether a string from a client can be stored. It may be longer than what the client sent: each invalid
    /// byte has become a replacement character of three bytes.
    public static boolean fits(@Nullable String text) {
        return text == null
                || text.length() <= MAX_TEXT_BYTES / BYTES_PER_CHAR
                || text.getBytes(StandardCharsets.UTF_8).length <= MAX_TEXT_BYTES;
    }

    public static boolean fits(GroupCommand.Join join) {
        var options = join.options();
        var memberRef = join.memberRef();
        boolean fit = fits(memberRef.memberId())
                && fits(memberRef.instanceId())
                && fits(join.client().id())
                && fits(options.protocolType());
        if (!fit) return false;
        for (var protocol : options.protocols()) if (!fits(protocol.name())) return false;
        return true;
    }

    /// Why the member's metadata does not fit into its record; null if it does.
    public static @Nullable Refused refusal(
            GroupCommand.ConsumerGroupHeartbeat heartbeat, GroupCoordinatorConfig config) {
        var memberUpdate = heartbeat.memberUpdate();
        boolean fit = fits(heartbeat.group())
                && fits(heartbeat.memberRef().memberId())
                && fits(heartbeat.memberRef().instanceId())
                && fits(heartbeat.client().id())
                && fits(memberUpdate.rack())
                && fits(memberUpdate.regex());
        return fit ? refusal(memberUpdate.topics(), maxTextBytes(memberUpdate.regex()), config) : NAMES_TOO_LONG;
    }

    /// The same for a member of a share group.
    public static @Nullable Refused refusal(
            ShareGroupCommand.ShareGroupHeartbeat heartbeat, GroupCoordinatorConfig config) {
        boolean fit = fits(heartbeat.group())
                && fits(heartbeat.memberId())
                && fits(heartbeat.client().id())
                && fits(heartbeat.rack());
        return fit ? refusal(heartbeat.topics(), 0, config) : NAMES_TOO_LONG;
    }

    /// @param topics     null for none
    /// @param otherBytes the size of what is stored with them
    private static @Nullable Refused refusal(
            @Nullable Set<String> topics, long otherBytes, GroupCoordinatorConfig config) {
        var names = topics == null ? Set.<String>of() : topics;
        for (var topic : names) if (!fits(topic)) return NAMES_TOO_LONG;
        return otherBytes + bytes(names) <= config.sizes().maxStoredBytes()
                ? null
                : new Refused(Errors.GROUP_MAX_SIZE_REACHED, subscriptionTooLarge(config));
    }

    /// Why one member of a consumer or share group is refused.
    public static String subscriptionTooLarge(GroupCoordinatorConfig config) {
        return "the subscription of one member takes more than the limit of %s; divide the topics among several groups"
                .formatted(ByteSizeText.format(config.sizes().maxStoredBytes()));
    }

    /// Whether a classic member's protocols fit into its record.
    public static boolean fits(GroupCommand.JoinOptions options, GroupCoordinatorConfig config) {
        return bytes(options) <= config.sizes().maxStoredBytes();
    }

    /// The size of a classic member's metadata for all its protocols.
    public static long bytes(GroupCommand.JoinOptions options) {
        long bytes = 0;
        for (var protocol : options.protocols()) bytes += protocol.metadata().sizeBytes();
        return bytes;
    }

    /// Whether the group's total metadata stays within its limit.
    public static boolean fitsGroup(ServerAssignedGroupUpdate<?> update, GroupMember before, GroupMember now) {
        if (now.equals(before)) return true;
        long maxBytes = maxGroupBytes(update.context().config());
        return update.group().metadataBytes() + now.metadataBytes() <= maxBytes;
    }

    /// The approximate memory of a member's metadata.
    static long bytes(ConsumerGroupMember.Metadata metadata) {
        long bytes = bytes(metadata.topics()) + maxTextBytes(metadata.regex());
        if (metadata.classic() != null) {
            for (var protocol : metadata.classic().protocols())
                bytes += protocol.metadata().sizeBytes();
        }
        return bytes;
    }

    /// The approximate memory of a subscription.
    public static long bytes(Set<String> topics) {
        long bytes = OVERHEAD_BYTES;
        for (var topic : topics) bytes += OVERHEAD_BYTES + maxTextBytes(topic);
        return bytes;
    }

    /// The maximum size of the record; strings are counted as if each char took its maximum size.
    public static long bytes(GroupStored stored) {
        long bytes = OVERHEAD_BYTES
                + maxTextBytes(stored.protocolType())
                + maxTextBytes(stored.protocol())
                + maxTextBytes(stored.leader());
        for (var member : stored.members()) {
            bytes += OVERHEAD_BYTES
                    + maxTextBytes(member.id())
                    + maxTextBytes(member.instanceId())
                    + maxTextBytes(member.client().id())
                    + maxTextBytes(member.client().host())
                    + member.subscription().sizeBytes()
                    + member.assignment().sizeBytes();
        }
        return bytes;
    }

    private static long maxTextBytes(@Nullable String text) {
        return text == null ? 0 : (long) BYTES_PER_CHAR * text.length();
    }
}
