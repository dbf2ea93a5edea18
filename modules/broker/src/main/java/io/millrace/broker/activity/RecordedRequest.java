package io.millrace.broker.activity;

import io.millrace.metadata.image.Topic;
import io.millrace.model.activity.ClientError;
import io.millrace.request.RequestContext;
import io.millrace.request.activity.ClientActivity;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Records the response to one request of a client: its topics, bytes, errors and pause.
public final class RecordedRequest {

    private final RequestContext context;
    private final ClientActivity client;
    private final String group;
    private long nowNs;
    private boolean hasNamedError;

    /// @param group what the request is about, or empty
    RecordedRequest(RequestContext context, ClientActivity client, String group) {
        this.context = context;
        this.client = client;
        this.group = group;
    }

    /// Called once, after the quotas have counted the response.
    public void onResponse(ApiMessage response, long timeNs) {
        nowNs = timeNs;
        if (response instanceof ProduceResponseData produced) onProduced(produced);
        else if (response instanceof FetchResponseData fetched) onFetched(fetched);
        else if (response instanceof ShareFetchResponseData fetched) onShareFetched(fetched);
        var errors = context.errors();
        if (!errors.isEmpty()) onErrors(response, errors);
        // tools look for the coordinators of groups too
        boolean takesPart = !group.isEmpty() && !(response instanceof FindCoordinatorResponseData);
        if (takesPart && !errors.contains(Errors.GROUP_AUTHORIZATION_FAILED)) client.onGroupUsed(group);
        if (!takesPart && !group.isEmpty()) client.onGroupSought(group);
        var quotas = context.quotas();
        if (quotas == null) return;
        var quota = quotas.exceeded();
        if (quota != null) client.onThrottled(quota, quotas.pauseNs(), nowNs);
    }

    private void onProduced(ProduceResponseData response) {
        for (var topic : response.responses()) {
            boolean isWritten = false;
            for (var partition : topic.partitionResponses()) {
                if (partition.errorCode() == 0) isWritten = true;
                else onTopicError(topic.topicId(), topic.name(), partition.errorCode(), partition.errorMessage());
            }
            if (isWritten) client.onWritten(topic.topicId(), topic.name());
        }
    }

    private void onFetched(FetchResponseData response) {
        long bytes = 0;
        for (var topic : response.responses()) {
            boolean isRead = false;
            for (var partition : topic.partitions()) {
                if (partition.errorCode() == 0) isRead = true;
                else onTopicError(topic.topicId(), topic.topic(), partition.errorCode(), null);
                if (partition.records() != null) bytes += partition.records().sizeInBytes();
            }
            if (isRead) client.onRead(topic.topicId(), topic.topic());
        }
        client.onFetched(bytes, nowNs);
    }

    private void onShareFetched(ShareFetchResponseData response) {
        long bytes = 0;
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                if (partition.errorCode() == 0) client.onRead(topic.topicId(), "");
                else onTopicError(topic.topicId(), "", partition.errorCode(), partition.errorMessage());
                if (partition.records() != null) bytes += partition.records().sizeInBytes();
            }
        }
        client.onFetched(bytes, nowNs);
    }

    private void onErrors(ApiMessage response, Set<Errors> errors) {
        if (response instanceof MetadataResponseData metadata) {
            for (var topic : metadata.topics())
                if (topic.errorCode() != 0) onTopicError(topic.topicId(), topic.name(), topic.errorCode(), null);
        }
        if (hasNamedError) return;
        for (var code : errors) {
            // every member of a classic group gets the first when it joins; tools try each type of group in turn
            boolean isRoutine =
                    code == Errors.MEMBER_ID_REQUIRED || (code == Errors.GROUP_ID_NOT_FOUND && group.isEmpty());
            if (!isRoutine)
                client.onError(new ClientError.Kind(context.api(), code, "", group), limitOf(response, code), nowNs);
        }
    }

    /// Which limit a group has reached; null for other errors.
    private @Nullable String limitOf(ApiMessage response, Errors code) {
        if (code != Errors.GROUP_MAX_SIZE_REACHED) return null;
        return switch (response) {
            case ConsumerGroupHeartbeatResponseData heartbeat -> heartbeat.errorMessage();
            case ShareGroupHeartbeatResponseData heartbeat -> heartbeat.errorMessage();
            case StreamsGroupHeartbeatResponseData heartbeat -> heartbeat.errorMessage();
            default -> context.errorMessage();
        };
    }

    private void onTopicError(Uuid id, @Nullable String name, short code, @Nullable String message) {
        hasNamedError = true;
        var topic = name == null || name.isEmpty()
                ? context.image().readableTopic(id).map(Topic::name).orElse("")
                : name;
        client.onError(new ClientError.Kind(context.api(), Errors.forCode(code), topic, ""), message, nowNs);
    }
}
