package io.millrace.client.operation;

import io.millrace.model.metrics.DecodedSize;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.Done;
import io.millrace.wire.operation.PrivateOperation;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks a node how full its [MemoryAccount] is.
public final class MemoryOperation
        extends PrivateOperation<Done, MemoryOperation.Usage, DescribeClusterRequestData, DescribeClusterResponseData> {

    public static final MemoryOperation MEMORY = new MemoryOperation();

    /// The values of `millrace_memory_bytes`, and whether requests wait for memory.
    public record Usage(int node, long stateBytes, long requestBytes, long availableBytes, boolean hasWaiters) {

        /// The present values of a node's account.
        public static Usage of(int node, MemoryAccount account) {
            return new Usage(
                    node, account.stateBytes(), account.workBytes(), account.availableBytes(), account.hasWaiters());
        }

        /// From 0 to 100.
        public long usedPercent() {
            double usedBytes = (double) stateBytes + requestBytes;
            return Math.round(100 * usedBytes / Math.max(1, usedBytes + availableBytes));
        }
    }

    private MemoryOperation() {
        super(ApiKeys.DESCRIBE_CLUSTER, PrivateTag.MEMORY);
    }

    @Override
    public DescribeClusterRequestData request(Done question) {
        return tag().add(new DescribeClusterRequestData());
    }

    @Override
    public Done readRequest(DescribeClusterRequestData request, DecodedSize size) {
        return new Done();
    }

    @Override
    public DescribeClusterResponseData response(DescribeClusterRequestData request, Usage usage) {
        var out = ByteBuffer.allocate(Integer.BYTES + 3 * Long.BYTES + 1)
                .putInt(usage.node())
                .putLong(usage.stateBytes())
                .putLong(usage.requestBytes())
                .putLong(usage.availableBytes())
                .put((byte) (usage.hasWaiters() ? 1 : 0));
        return tag().add(out.array(), new DescribeClusterResponseData());
    }

    @Override
    public Optional<Usage> readResponse(DescribeClusterResponseData response) {
        return tag().find(response)
                .map(in -> new Usage(in.getInt(), in.getLong(), in.getLong(), in.getLong(), in.get() != 0));
    }

    @Override
    public DescribeClusterResponseData refusal(DescribeClusterRequestData request, Errors code, String reason) {
        return new DescribeClusterResponseData().setErrorCode(code.code()).setErrorMessage(reason);
    }
}
