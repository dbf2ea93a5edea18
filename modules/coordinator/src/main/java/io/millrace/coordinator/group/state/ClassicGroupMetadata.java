package io.millrace.coordinator.group.state;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The state of a classic group apart from its members.
///
/// @param state            state of the rebalance
/// @param generation       incremented with every rebalance, from 0
/// @param protocolType     null if no member ever joined
/// @param protocol         chosen for this generation; null while there are no members
/// @param leader           id of the member that assigns partitions; null while there are no members
/// @param stateSinceMs     when it entered its state, milliseconds since 1970; -1 if unknown
/// @param subscribedTopics topics of its consumers in this generation; null if unknown
public record ClassicGroupMetadata(
        ClassicGroupState state,
        int generation,
        @Nullable String protocolType,
        @Nullable String protocol,
        @Nullable String leader,
        long stateSinceMs,
        @Nullable Set<String> subscribedTopics) {

    /// The protocol type of consumers, whose subscriptions the server can parse.
    public static final String CONSUMER_PROTOCOL_TYPE = "consumer";

    static final ClassicGroupMetadata EMPTY =
            new ClassicGroupMetadata(new ClassicGroupState.Empty(), 0, null, null, null, -1, null);

    public ClassicGroupMetadata withState(ClassicGroupState state, long nowMs) {
        return new ClassicGroupMetadata(state, generation, protocolType, protocol, leader, nowMs, subscribedTopics);
    }

    public ClassicGroupMetadata withLeader(@Nullable String leader) {
        return new ClassicGroupMetadata(
                state, generation, protocolType, protocol, leader, stateSinceMs, subscribedTopics);
    }

    public ClassicGroupMetadata withProtocolType(String protocolType) {
        return new ClassicGroupMetadata(
                state, generation, protocolType, protocol, leader, stateSinceMs, subscribedTopics);
    }

    boolean isEmpty() {
        return state instanceof ClassicGroupState.Empty;
    }

    public boolean isConsumerProtocol() {
        return CONSUMER_PROTOCOL_TYPE.equals(protocolType);
    }

    /// Whether a member subscribes to `topic`. If the subscriptions are unknown, consumers are assumed to.
    boolean isSubscribedTo(String topic) {
        return subscribedTopics == null ? isConsumerProtocol() : subscribedTopics.contains(topic);
    }
}
