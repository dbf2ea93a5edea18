package io.millrace.broker.activity;

import io.millrace.metadata.activity.ClientCodec;
import io.millrace.metadata.activity.ConditionsCodec;
import io.millrace.metadata.image.UnreadableRecordException;
import io.millrace.model.Promise;
import io.millrace.model.activity.ClientQuery;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.wire.ActivityField;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Answers the DescribeCluster requests that have an [ActivityField], and passes other requests on.
public final class ActivityHandler implements ApiHandler<DescribeClusterRequestData, DescribeClusterResponseData> {

    /// Enough for the most topics and the longest name of a group. A larger query is refused before it is decoded.
    private static final int MAX_QUERY_BYTES = 64 << 10;

    private final ApiHandler<DescribeClusterRequestData, DescribeClusterResponseData> ordinary;
    private final ClientListing clients;
    private final ConditionListing conditions;

    /// @param ordinary answers requests without such a field
    public ActivityHandler(
            ApiHandler<DescribeClusterRequestData, DescribeClusterResponseData> ordinary,
            ClientListing clients,
            ConditionListing conditions) {
        this.ordinary = ordinary;
        this.clients = clients;
        this.conditions = conditions;
    }

    /// Whether the request may have such a field, whose answer takes work on all loops.
    public static boolean isQuery(DescribeClusterRequestData request) {
        return !request.unknownTaggedFields().isEmpty();
    }

    @Override
    public Promise<DescribeClusterResponseData> handle(RequestContext context, DescribeClusterRequestData request) {
        for (var field : ActivityField.values()) {
            var contents = field.find(request);
            if (contents.isPresent()) return answer(context, field, contents.get());
        }
        return ordinary.handle(context, request);
    }

    private Promise<DescribeClusterResponseData> answer(
            RequestContext context, ActivityField field, ByteBuffer contents) {
        if (contents.remaining() > MAX_QUERY_BYTES) return refuse(context, "the names in the query are too long");
        ClientQuery query;
        try {
            query = ClientCodec.decodeQuery(contents);
        } catch (UnreadableRecordException e) {
            return refuse(context, String.valueOf(e.getMessage()));
        }
        if (query.topics().size() > ClientQuery.MAX_TOPICS) return refuse(context, "the query has too many topics");
        Promise<byte[]> answer = switch (field) {
            case CLIENTS -> clients.answer(context, query).map(ClientCodec::encode);
            case READERS -> clients.readers(context, query).map(ClientCodec::encodeReaders);
            case KEYS -> Promise.completed(ClientCodec.encodeKeys(clients.keys(context, query)));
            case CONDITIONS -> conditions.answer(context, query).map(ConditionsCodec::encode);
        };
        return answer.map(bytes -> field.add(bytes, new DescribeClusterResponseData()));
    }

    private static Promise<DescribeClusterResponseData> refuse(RequestContext context, String reason) {
        return Promise.completed(new DescribeClusterResponseData()
                .setErrorCode(context.countError(Errors.INVALID_REQUEST).code())
                .setErrorMessage(reason));
    }
}
