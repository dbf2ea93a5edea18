package io.millrace.client.operation;

import io.millrace.metadata.activity.ClientCodec;
import io.millrace.metadata.activity.ConditionsCodec;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.Conditions;
import io.millrace.model.activity.KeyReport;
import io.millrace.model.activity.ReaderReport;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.PrivateOperation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks what a node has seen of clients. Everybody may send the carrier, so the node limits the answer to what the
/// sender may know.
///
/// @param <A> the answer; all these operations have the same question
public final class ActivityOperation<A>
        extends PrivateOperation<ClientQuery, A, DescribeClusterRequestData, DescribeClusterResponseData> {

    /// The clients, and what they do.
    public static final ActivityOperation<ClientQuery.Answer> CLIENTS =
            new ActivityOperation<>(PrivateTag.CLIENTS, ClientCodec::encode, ClientCodec::decodeAnswer);

    /// The state of one topic or group.
    public static final ActivityOperation<Conditions> CONDITIONS =
            new ActivityOperation<>(PrivateTag.CONDITIONS, ConditionsCodec::encode, ConditionsCodec::decode);

    /// Where clients have begun to read.
    public static final ActivityOperation<List<ReaderReport>> READERS =
            new ActivityOperation<>(PrivateTag.READERS, ClientCodec::encodeReaders, ClientCodec::decodeReaders);

    /// How clients place keys.
    public static final ActivityOperation<List<KeyReport>> KEYS =
            new ActivityOperation<>(PrivateTag.KEYS, ClientCodec::encodeKeys, ClientCodec::decodeKeys);

    /// Enough for the most topics and the longest name of a group. A larger query is refused before it is decoded.
    private static final int MAX_QUERY_BYTES = 64 << 10;

    private final Function<A, byte[]> encoder;
    private final Function<ByteBuffer, A> decoder;

    private ActivityOperation(PrivateTag tag, Function<A, byte[]> encoder, Function<ByteBuffer, A> decoder) {
        super(ApiKeys.DESCRIBE_CLUSTER, tag);
        this.encoder = encoder;
        this.decoder = decoder;
    }

    @Override
    public DescribeClusterRequestData request(ClientQuery query) {
        return tag().add(ClientCodec.encode(query), new DescribeClusterRequestData());
    }

    @Override
    public ClientQuery readRequest(DescribeClusterRequestData request, DecodedSize size) {
        var contents = contents(request);
        if (contents.remaining() > MAX_QUERY_BYTES)
            throw new IllegalArgumentException("the names in the query are too long");
        var query = ClientCodec.decodeQuery(contents);
        if (query.topics().size() > ClientQuery.MAX_TOPICS)
            throw new IllegalArgumentException("the query has too many topics");
        return query;
    }

    @Override
    public DescribeClusterResponseData response(DescribeClusterRequestData request, A answer) {
        return tag().add(encoder.apply(answer), new DescribeClusterResponseData());
    }

    @Override
    public Optional<A> readResponse(DescribeClusterResponseData response) {
        return tag().find(response).map(decoder);
    }

    @Override
    public DescribeClusterResponseData refusal(DescribeClusterRequestData request, Errors code, String reason) {
        return new DescribeClusterResponseData().setErrorCode(code.code()).setErrorMessage(reason);
    }
}
