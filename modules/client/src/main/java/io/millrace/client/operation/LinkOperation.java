package io.millrace.client.operation;

import io.millrace.metadata.link.LinkCodec;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.PrivateOperation;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// An operator's request about links, which any node answers. A refusal is a [LinkAnswer.Failed].
public final class LinkOperation
        extends PrivateOperation<
                LinkRequest,
                LinkAnswer,
                ListPartitionReassignmentsRequestData,
                ListPartitionReassignmentsResponseData> {

    public static final LinkOperation LINK = new LinkOperation();

    private LinkOperation() {
        super(ApiKeys.LIST_PARTITION_REASSIGNMENTS, PrivateTag.LINK);
    }

    @Override
    public ListPartitionReassignmentsRequestData request(LinkRequest question) {
        return tag().add(LinkCodec.encode(question), new ListPartitionReassignmentsRequestData().setTopics(List.of()));
    }

    @Override
    public LinkRequest readRequest(ListPartitionReassignmentsRequestData request, DecodedSize size) {
        return LinkCodec.decodeRequest(contents(request), size);
    }

    @Override
    public ListPartitionReassignmentsResponseData response(
            ListPartitionReassignmentsRequestData request, LinkAnswer answer) {
        return tag().add(LinkCodec.encode(answer), new ListPartitionReassignmentsResponseData());
    }

    @Override
    public Optional<LinkAnswer> readResponse(ListPartitionReassignmentsResponseData response) {
        return tag().find(response).map(LinkCodec::decodeAnswer);
    }

    @Override
    public ListPartitionReassignmentsResponseData refusal(
            ListPartitionReassignmentsRequestData request, Errors code, String reason) {
        return response(request, new LinkAnswer.Failed(code, reason));
    }
}
