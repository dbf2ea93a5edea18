package io.millrace.sim.client;

import io.millrace.model.Promise;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;

/// The only member of a group in one cluster. It reads nothing, and commits nothing.
public final class SiteMember {

    private static final int TIMEOUT_MS = 45_000;

    public enum Kind {
        CLASSIC,
        /// A classic group with a protocol type that names no topics.
        CONNECT,
        CONSUMER,
        STREAMS,
        SHARE
    }

    private final SiteClient client;
    private final Kind kind;
    private final String group;
    private final String topic;
    private String id = new Uuid(1, 2).toString();
    private int epoch;

    public SiteMember(SiteClient client, Kind kind, String group, String topic) {
        this.client = client;
        this.kind = kind;
        this.group = group;
        this.topic = topic;
    }

    public Promise<Errors> join() {
        return send(0);
    }

    /// Never joins again, so NONE says that it has been a member all the time.
    public Promise<Errors> heartbeat() {
        return send(epoch);
    }

    public Promise<Errors> leave() {
        return send(-1);
    }

    private Promise<Errors> send(int memberEpoch) {
        var topics = memberEpoch == 0 ? List.of(topic) : null;
        return switch (kind) {
            case CLASSIC, CONNECT -> memberEpoch == 0 ? joinClassic() : sendClassic(memberEpoch);
            case CONSUMER ->
                send(
                        new ConsumerGroupHeartbeatRequestData()
                                .setGroupId(group)
                                .setMemberId(id)
                                .setMemberEpoch(memberEpoch)
                                .setRebalanceTimeoutMs(TIMEOUT_MS)
                                .setSubscribedTopicNames(topics)
                                .setTopicPartitions(List.of()),
                        1,
                        ConsumerGroupHeartbeatResponseData::errorCode,
                        response -> epoch = response.memberEpoch());
            case STREAMS ->
                send(
                        streamsHeartbeat(memberEpoch),
                        0,
                        StreamsGroupHeartbeatResponseData::errorCode,
                        response -> epoch = response.memberEpoch());
            case SHARE ->
                send(
                        new ShareGroupHeartbeatRequestData()
                                .setGroupId(group)
                                .setMemberId(id)
                                .setMemberEpoch(memberEpoch)
                                .setSubscribedTopicNames(topics),
                        1,
                        ShareGroupHeartbeatResponseData::errorCode,
                        response -> epoch = response.memberEpoch());
        };
    }

    private StreamsGroupHeartbeatRequestData streamsHeartbeat(int memberEpoch) {
        var request = new StreamsGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setMemberEpoch(memberEpoch);
        if (memberEpoch != 0) return request;
        var part = new StreamsGroupHeartbeatRequestData.Subtopology()
                .setSubtopologyId("0")
                .setSourceTopics(List.of(topic));
        return request.setRebalanceTimeoutMs(TIMEOUT_MS)
                .setProcessId(id)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(part)));
    }

    private Promise<Errors> joinClassic() {
        var request = new JoinGroupRequestData()
                .setGroupId(group)
                .setSessionTimeoutMs(TIMEOUT_MS)
                .setRebalanceTimeoutMs(TIMEOUT_MS)
                .setProtocolType(kind == Kind.CONNECT ? "connect" : "consumer");
        var subscription = MessageUtil.toVersionPrefixedBytes(
                (short) 0, new ConsumerProtocolSubscription().setTopics(List.of(topic)));
        request.protocols()
                .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                        .setName("range")
                        .setMetadata(subscription));
        var joined = send(request, 3, JoinGroupResponseData::errorCode, response -> {
            id = response.memberId();
            epoch = response.generationId();
        });
        return joined.flatMap(code -> code != Errors.NONE
                ? Promise.completed(code)
                : send(
                        new SyncGroupRequestData()
                                .setGroupId(group)
                                .setMemberId(id)
                                .setGenerationId(epoch),
                        2,
                        SyncGroupResponseData::errorCode,
                        _ -> {}));
    }

    private Promise<Errors> sendClassic(int generation) {
        return generation < 0
                ? send(
                        new LeaveGroupRequestData().setGroupId(group).setMemberId(id),
                        2,
                        LeaveGroupResponseData::errorCode,
                        _ -> {})
                : send(
                        new HeartbeatRequestData()
                                .setGroupId(group)
                                .setMemberId(id)
                                .setGenerationId(generation),
                        2,
                        HeartbeatResponseData::errorCode,
                        _ -> {});
    }

    private <R extends ApiMessage> Promise<Errors> send(
            ApiMessage request, int version, Function<R, Short> errorOf, Consumer<R> onSuccess) {
        return client.router
                .send(SiteClient.coordinatorOf(group), request, version, errorOf)
                .map(outcome -> {
                    if (outcome.isOk()) onSuccess.accept(outcome.value());
                    return outcome.error();
                });
    }

    @Override
    public String toString() {
        return "%s group %s".formatted(kind, group);
    }
}
