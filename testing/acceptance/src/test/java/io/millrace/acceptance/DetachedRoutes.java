package io.millrace.acceptance;

import com.sun.net.httpserver.HttpServer;
import io.millrace.cli.command.ClusterAdmin;
import io.millrace.client.Call;
import io.millrace.client.KafkaSession;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.client.read.NodeFetches;
import io.millrace.http.rest.RestApi;
import io.millrace.http.rest.group.OtherNodes;
import io.millrace.http.rest.message.RecordCodecs;
import io.millrace.http.rest.message.RecordDecoder;
import io.millrace.http.rest.message.RecordEncoder;
import io.millrace.http.rest.metrics.MetricsSources;
import io.millrace.http.rest.metrics.NodeMetrics;
import io.millrace.http.rest.metrics.SampledMetrics;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.access.Operation;
import io.millrace.model.metrics.MemoryAccount;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/// The routes of the REST API in this JVM. They send their Kafka requests over the network, where an
/// [InterruptingProxy] can reach them.
final class DetachedRoutes implements AutoCloseable {

    final HttpApi api;

    private final ClusterAdmin admin;
    private final RestApi routes;
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    /// @param settings of a Kafka client
    DetachedRoutes(Map<String, Object> settings) throws Exception {
        admin = new ClusterAdmin(settings);
        var session = new Session(ClusterAdmin.kafka(admin));
        routes = new RestApi(
                _ -> session,
                unused(NodeFetches.class),
                unused(OtherNodes.class),
                new MetricsSources(unused(SampledMetrics.class), unused(NodeMetrics.class), MemoryAccount.UNLIMITED),
                new RecordCodecs(unused(RecordEncoder.class), unused(RecordDecoder.class)),
                10);
        server.createContext("/", routes);
        server.start();
        api = new HttpApi(
                path -> URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path), Map.of());
    }

    private static <T> T unused(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> {
            throw new UnsupportedOperationException(method.toString());
        }));
    }

    private record Session(RequestSender kafka) implements KafkaSession {
        @Override
        public int nodeId() {
            return kafka.nodeId();
        }

        @Override
        public String user() throws InterruptedException {
            return kafka.user();
        }

        @Override
        public InetAddress address() {
            return InetAddress.getLoopbackAddress();
        }

        @Override
        public Optional<ClusterImage> localImage() {
            return Optional.empty();
        }

        @Override
        public boolean allows(Operation operation, String topic) throws IOException, InterruptedException {
            return PermissionCheck.missing(kafka, List.of(Permission.onTopic(operation, topic)))
                    .isEmpty();
        }

        @Override
        public ClusterImage image() {
            throw new UnsupportedOperationException("the command line has no image either");
        }

        @Override
        public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout)
                throws UnansweredException, InterruptedException {
            return kafka.send(node, call, timeout);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        routes.close();
        admin.close();
    }
}
