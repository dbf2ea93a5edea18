package io.millrace.tiering.cut;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.PrivateOperation;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/// A step of the consistent cut for a backup, between nodes. Each kind of [CutRequest] has its own type of result,
/// so the answer is the bytes of [CutCodec].
public final class CutOperation
        extends PrivateOperation<CutRequest, ByteBuffer, ListTransactionsRequestData, ListTransactionsResponseData> {

    public static final CutOperation CUT = new CutOperation();

    private CutOperation() {
        super(ApiKeys.LIST_TRANSACTIONS, PrivateTag.CUT);
    }

    @Override
    public ListTransactionsRequestData request(CutRequest step) {
        return tag().add(CutCodec.encode(step), new ListTransactionsRequestData());
    }

    @Override
    public CutRequest readRequest(ListTransactionsRequestData request, DecodedSize size) {
        return CutCodec.request(new FieldReader(contents(request), size));
    }

    @Override
    public ListTransactionsResponseData response(ListTransactionsRequestData request, ByteBuffer result) {
        return tag().add(Utils.toArray(result), new ListTransactionsResponseData());
    }

    @Override
    public Optional<ByteBuffer> readResponse(ListTransactionsResponseData response) {
        return tag().find(response);
    }

    @Override
    public ListTransactionsResponseData refusal(ListTransactionsRequestData request, Errors code, String reason) {
        return new ListTransactionsResponseData().setErrorCode(code.code());
    }
}
