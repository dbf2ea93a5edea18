package io.millrace.coordinator.group;

import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMetadata;
import io.millrace.coordinator.group.state.ClassicGroupState;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.ConsumerGroupUpdate;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.Describe;
import io.millrace.coordinator.group.state.GroupCommand.DescribeConsumers;
import io.millrace.coordinator.group.state.GroupCommand.ListAll;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.ConsumersDescribed;
import io.millrace.coordinator.group.state.GroupResponse.Described;
import io.millrace.coordinator.group.state.GroupResponse.DescribedConsumer;
import io.millrace.coordinator.group.state.GroupResponse.DescribedMember;
import io.millrace.coordinator.group.state.GroupResponse.Listed;
import io.millrace.coordinator.group.state.GroupResponse.ListedGroup;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.StreamsGroup;
import io.millrace.model.statemachine.Decision;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides requests that list groups of all kinds, and that describe classic groups and consumer groups.
final class GroupDescriptions {

    private static final String CLASSIC = "classic";
    private static final String CONSUMER = "consumer";

    private static final String STREAMS_ASSIGNOR = "stream";

    /// What Kafka Streams commits with an offset, in base64: version 1 or 2, and a timestamp of 8 bytes or -1.
    private static final Pattern STREAMS_METADATA = Pattern.compile("A([Qg]AA[A-Za-z0-9+/]{8}|[fv]/{10})");

    private GroupDescriptions() {}

    /// Describes classic groups only; consumer groups have an API of their own.
    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(@Nullable Group group, Describe describe) {
        var response = group instanceof ClassicGroup classicGroup
                ? describe(classicGroup)
                : new Described(Errors.GROUP_ID_NOT_FOUND, describe.group(), "Dead", "", "", -1, "", List.of());
        return Decision.reply(describe.token(), response);
    }

    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group, DescribeConsumers describe, ServerAssignedGroupUpdate.Context context) {
        if (!(group instanceof ConsumerGroup consumerGroup)) {
            return Decision.reply(describe.token(), Refused.groupNotFound(describe.group()));
        }
        var members = consumerGroup.members().values().stream()
                .map(member ->
                        new DescribedConsumer(member, member.heldPartitions(), consumerGroup.target(member.id())))
                .toList();
        var response = new ConsumersDescribed(
                consumerGroup.id(),
                consumerGroup.kafkaState(),
                consumerGroup.epoch().number(),
                consumerGroup.assignment().epoch(),
                new ConsumerGroupUpdate(consumerGroup, context).preferredAssignor(),
                members);
        return Decision.reply(describe.token(), response);
    }

    private static Described describe(ClassicGroup group) {
        var metadata = group.metadata();
        boolean isStable = metadata.state() instanceof ClassicGroupState.Stable;
        var members = group.members().stream()
                .map(member -> new DescribedMember(
                        member.id(),
                        member.instanceId(),
                        member.client(),
                        isStable ? member.metadata(metadata.protocol()) : OpaqueBytes.EMPTY,
                        member.assignment()))
                .toList();
        var protocol = isStable ? orEmpty(metadata.protocol()) : "";
        return new Described(
                Errors.NONE,
                group.id(),
                metadata.state().kafkaName(),
                orEmpty(metadata.protocolType()),
                protocol,
                metadata.generation(),
                orEmpty(metadata.leader()),
                members);
    }

    static Decision<GroupCommand, GroupRecord, GroupResponse> decide(Collection<Group> groups, ListAll list) {
        var states = toLowerCase(list.states());
        var types = toLowerCase(list.types());
        var listed = new ArrayList<ListedGroup>();
        for (var group : groups) {
            if (!list.topic().isEmpty() && !reads(group, list.topic())) continue;
            var description = toListedGroup(group);
            boolean hasType = types.isEmpty()
                    || types.contains(description.type())
                    || (types.contains(ListAll.STREAMS_READERS) && isKafkaStreams(group, list.topic()));
            if (!hasType) continue;
            if (!states.isEmpty() && !states.contains(description.state().toLowerCase(Locale.ROOT))) continue;
            listed.add(description);
        }
        return Decision.reply(list.token(), new Listed(listed));
    }

    private static boolean reads(Group group, String topic) {
        return group.offsets().committedTopics().contains(topic)
                || group.isSubscribedTo(topic)
                || (group instanceof ShareGroup share
                        && share.statePartitions().topics().values().stream()
                                .anyMatch(state -> state.name().equals(topic)));
    }

    /// A classic group forgets its assignor when the application stops. Then only its offsets tell.
    private static boolean isKafkaStreams(Group group, String topic) {
        return group instanceof StreamsGroup
                || (group instanceof ClassicGroup classic
                        && STREAMS_ASSIGNOR.equals(classic.metadata().protocol()))
                || group.offsets().ofTopic(topic).values().stream()
                        .anyMatch(offset ->
                                STREAMS_METADATA.matcher(offset.metadata()).lookingAt());
    }

    private static ListedGroup toListedGroup(Group group) {
        return switch (group) {
            case ClassicGroup classicGroup -> {
                var type = orEmpty(classicGroup.metadata().protocolType());
                yield new ListedGroup(
                        classicGroup.id(), type, classicGroup.state().kafkaName(), CLASSIC);
            }
            case ConsumerGroup consumerGroup ->
                new ListedGroup(
                        consumerGroup.id(),
                        ClassicGroupMetadata.CONSUMER_PROTOCOL_TYPE,
                        consumerGroup.kafkaState(),
                        CONSUMER);
            case StreamsGroup streams ->
                new ListedGroup(streams.id(), StreamsGroup.STREAMS, streams.kafkaState(), StreamsGroup.STREAMS);
            case ShareGroup shareGroup ->
                new ListedGroup(shareGroup.id(), ShareGroup.SHARE, shareGroup.kafkaState(), ShareGroup.SHARE);
        };
    }

    private static Set<String> toLowerCase(Set<String> names) {
        return names.stream().map(name -> name.toLowerCase(Locale.ROOT).trim()).collect(Collectors.toSet());
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }
}
