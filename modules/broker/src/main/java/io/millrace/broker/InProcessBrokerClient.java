package io.millrace.broker;

import io.millrace.disk.FileSlice;
import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.MemoryAccount.Purpose;
import io.millrace.net.Connection;
import io.millrace.net.Frame;
import io.millrace.net.Loop;
import io.millrace.replica.Shard;
import io.millrace.request.ApiMetrics;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.request.RequestMemory;
import io.millrace.rpc.BrokerClient;
import io.millrace.rpc.BrokerClient.Outcome.NoResponse;
import io.millrace.rpc.BrokerClient.Outcome.Response;
import io.millrace.wire.Request;
import io.millrace.wire.ZeroCopyRecords;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Function;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Sends Kafka requests to this node's own handlers: a direct call without a connection or serialization.
final class InProcessBrokerClient implements BrokerClient {

    private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

    private final ApiTable table;
    private final Shard shard;
    private final Function<ApiKeys, ApiMetrics> metricsOf;
    private final MemoryAccount memory;
    private final Connection connection;

    /// @param shard the shard of the calling loop
    InProcessBrokerClient(ApiTable table, Shard shard, Function<ApiKeys, ApiMetrics> metricsOf, MemoryAccount memory) {
        this.table = table;
        this.shard = shard;
        this.metricsOf = metricsOf;
        this.memory = memory;
        this.connection = new LocalConnection(shard.loop());
        ConnectionState.of(connection).setNode();
    }

    @Override
    public Promise<Outcome> send(ApiKeys api, short version, ApiMessage request, Duration timeout) {
        var row = table.row(api);
        if (row == null || !row.supports(version)) {
            return Promise.completed(new NoResponse("API %s version %d is not supported".formatted(api.name, version)));
        }
        var header = new Request(api, version, 0, null, NO_BYTES);
        var context = new RequestContext(
                header,
                connection,
                shard,
                Frame.onHeap(NO_BYTES),
                metricsOf.apply(api),
                new RequestMemory(memory, Purpose.NODE, connection));
        var outcome = new Promise<Outcome>();
        var timer = shard.loop().schedule(timeout.toNanos(), () -> {
            if (!outcome.isDone()) outcome.complete(new NoResponse("no response within " + timeout));
        });
        row.dispatch(request).handle(context, request).thenAccept(response -> {
            timer.cancel();
            context.memory().release();
            if (response instanceof FetchResponseData fetched)
                for (var topic : fetched.responses()) topic.partitions().forEach(InProcessBrokerClient::readFile);
            if (!outcome.isDone()) outcome.complete(new Response(response));
        });
        return outcome;
    }

    /// A response may be kept, so it must not refer to a file.
    private static void readFile(FetchResponseData.PartitionData data) {
        if (!(data.records() instanceof ZeroCopyRecords(var _, FileSlice file))) return;
        try {
            data.setRecords(MemoryRecords.readableRecords(file.readFully()));
        } catch (IOException _) {
            data.setRecords(MemoryRecords.EMPTY).setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
        } finally {
            file.release();
        }
    }

    @Override
    public void close() {}

    /// Stands in for the connection that handlers expect; it has no socket.
    private static final class LocalConnection extends SocketlessConnection {

        private static final InetSocketAddress NO_ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

        LocalConnection(Loop loop) {
            super(loop, NO_ADDRESS, "");
        }

        @Override
        public void closeAfterResponses(String reason) {}

        @Override
        public void close(String reason) {}
    }
}
