package io.millrace.cli;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import javax.net.ServerSocketFactory;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;

/// A fake broker whose cluster has lost its controller and its coordinators. It leads user topics of one
/// partition. Internal topics have no leader, and producers get no producer id.
public final class FakeBrokerWithoutController implements AutoCloseable {

    private static final List<ApiKeys> SUPPORTED = List.of(
            ApiKeys.API_VERSIONS,
            ApiKeys.METADATA,
            ApiKeys.PRODUCE,
            ApiKeys.LIST_GROUPS,
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.INIT_PRODUCER_ID);

    private static final int MAX_FRAME_BYTES = 1 << 20;

    private final ServerSocket serverSocket;
    private final Predicate<ApiKeys> accepted;

    FakeBrokerWithoutController() throws IOException {
        this(ServerSocketFactory.getDefault(), _ -> true);
    }

    /// @param sockets  creates the listener
    /// @param accepted the connection is closed after any other request
    public FakeBrokerWithoutController(ServerSocketFactory sockets, Predicate<ApiKeys> accepted) throws IOException {
        this.accepted = accepted;
        serverSocket = sockets.createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::acceptClients);
    }

    public int port() {
        return serverSocket.getLocalPort();
    }

    public String address() {
        return "127.0.0.1:" + serverSocket.getLocalPort();
    }

    private void acceptClients() {
        while (!serverSocket.isClosed()) {
            try {
                var client = serverSocket.accept();
                Thread.ofVirtual().start(() -> serve(client));
            } catch (IOException _) {
                return; // The test is over.
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            var in = new DataInputStream(client.getInputStream());
            var out = client.getOutputStream();
            while (true) {
                int frameBytes = in.readInt();
                if (frameBytes > MAX_FRAME_BYTES) return; // the start of a TLS handshake
                var frame = ByteBuffer.wrap(in.readNBytes(frameBytes));
                var header = RequestHeader.parse(frame);
                if (!accepted.test(header.apiKey())) return;
                var request = AbstractRequest.parseRequest(
                                header.apiKey(), header.apiVersion(), new ByteBufferAccessor(frame))
                        .request;
                var responseHeader = header.toResponseHeader();
                var head = MessageUtil.toByteBufferAccessor(responseHeader.data(), responseHeader.headerVersion())
                        .buffer();
                var body = MessageUtil.toByteBufferAccessor(response(request), header.apiVersion())
                        .buffer();
                int length = head.remaining() + body.remaining();
                out.write(ByteBuffer.allocate(Integer.BYTES + length)
                        .putInt(length)
                        .put(head)
                        .put(body)
                        .array());
            }
        } catch (IOException | InvalidRequestException _) {
            // The client has gone, or speaks TLS.
        }
    }

    private ApiMessage response(AbstractRequest request) {
        return switch (request.apiKey()) {
            case API_VERSIONS -> versions();
            case METADATA -> metadata((MetadataRequest) request);
            case LIST_GROUPS -> new ListGroupsResponseData();
            default ->
                request.getErrorResponse(0, Errors.COORDINATOR_NOT_AVAILABLE.exception())
                        .data();
        };
    }

    private static ApiVersionsResponseData versions() {
        var versions = new ApiVersionCollection();
        for (var api : SUPPORTED) {
            versions.add(new ApiVersion()
                    .setApiKey(api.id)
                    .setMinVersion(api.oldestVersion())
                    .setMaxVersion(api.latestVersion()));
        }
        return new ApiVersionsResponseData().setApiKeys(versions);
    }

    private MetadataResponseData metadata(MetadataRequest request) {
        var metadata = new MetadataResponseData().setClusterId("forlorn").setControllerId(-1);
        metadata.brokers()
                .add(new MetadataResponseBroker()
                        .setNodeId(2)
                        .setHost("127.0.0.1")
                        .setPort(serverSocket.getLocalPort()));
        if (request.topics() != null)
            request.topics().forEach(name -> metadata.topics().add(topic(name)));
        return metadata;
    }

    private static MetadataResponseTopic topic(String name) {
        boolean isInternal = name.startsWith("__");
        var partition = new MetadataResponsePartition()
                .setPartitionIndex(0)
                .setErrorCode((isInternal ? Errors.LEADER_NOT_AVAILABLE : Errors.NONE).code())
                .setLeaderId(isInternal ? -1 : 2)
                .setReplicaNodes(List.of(isInternal ? 1 : 2))
                .setIsrNodes(List.of(isInternal ? 1 : 2));
        return new MetadataResponseTopic()
                .setName(name)
                .setIsInternal(isInternal)
                .setPartitions(List.of(partition));
    }

    @Override
    public void close() throws IOException {
        serverSocket.close();
    }
}
