package io.millrace.client.operation;

import io.millrace.metadata.image.OwnerCodec;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.Ownership;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.PrivateOperation;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Asks which cluster files own objects. The response has no answer if the feature level allows no owners.
public final class OwnerQueryOperation
        extends PrivateOperation<
                OwnerQueryOperation.Question,
                SortedMap<OwnedObject, Ownership>,
                DescribeConfigsRequestData,
                DescribeConfigsResponseData> {

    public static final OwnerQueryOperation OWNER_QUERY = new OwnerQueryOperation();

    /// @param object null asks for the owners of all objects
    public record Question(@Nullable OwnedObject object) {}

    private OwnerQueryOperation() {
        super(ApiKeys.DESCRIBE_CONFIGS, PrivateTag.OWNERS);
    }

    @Override
    public DescribeConfigsRequestData request(Question question) {
        return tag().add(OwnerCodec.encodeQuery(question.object()), new DescribeConfigsRequestData());
    }

    @Override
    public Question readRequest(DescribeConfigsRequestData request, DecodedSize size) {
        return new Question(OwnerCodec.decodeQuery(contents(request)));
    }

    @Override
    public DescribeConfigsResponseData response(
            DescribeConfigsRequestData request, SortedMap<OwnedObject, Ownership> owners) {
        return tag().add(OwnerCodec.encodeOwners(owners), new DescribeConfigsResponseData());
    }

    @Override
    public Optional<SortedMap<OwnedObject, Ownership>> readResponse(DescribeConfigsResponseData response) {
        return tag().find(response).map(OwnerCodec::decodeOwners);
    }

    @Override
    public DescribeConfigsResponseData refusal(DescribeConfigsRequestData request, Errors code, String reason) {
        var result = new DescribeConfigsResponseData.DescribeConfigsResult()
                .setErrorCode(code.code())
                .setErrorMessage(reason);
        return new DescribeConfigsResponseData().setResults(List.of(result));
    }
}
