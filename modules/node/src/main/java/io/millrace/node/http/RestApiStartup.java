package io.millrace.node.http;

import io.millrace.broker.audit.AuditLog;
import io.millrace.client.Call;
import io.millrace.client.read.NodeFetches;
import io.millrace.config.ConfigValues;
import io.millrace.config.HostPort;
import io.millrace.config.OidcSettings;
import io.millrace.config.SaslSettings;
import io.millrace.config.ServerSettings;
import io.millrace.config.TlsSettings;
import io.millrace.http.PrometheusMetrics;
import io.millrace.http.rest.RestApi;
import io.millrace.http.rest.message.RecordCodecs;
import io.millrace.http.rest.metrics.MetricsSources;
import io.millrace.http.rest.security.KafkaSessions;
import io.millrace.http.schemas.SchemaApi;
import io.millrace.http.schemas.SchemaAppends;
import io.millrace.http.schemas.SchemaRecordDecoder;
import io.millrace.http.schemas.SchemaRecordEncoder;
import io.millrace.http.schemas.SchemaStore;
import io.millrace.http.sso.SingleSignOn;
import io.millrace.link.bridge.runtime.RabbitBridges;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.Clock;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.Loop;
import io.millrace.node.cluster.ClusterPeers;
import io.millrace.node.cluster.PeerChannelPool;
import io.millrace.node.listener.CurrentLogins;
import io.millrace.node.listener.KafkaListeners;
import io.millrace.node.listener.ListenerLogins;
import io.millrace.node.partition.BrokerRuntime;
import io.millrace.node.sso.GuardedSignOn;
import io.millrace.node.sso.OidcLogin;
import io.millrace.node.sso.StoredRevocations;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.node.tls.ListenerTls;
import io.millrace.node.token.SavedKeys;
import io.millrace.request.login.PasswordChecks;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.wire.BuildInfo;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// Connects the REST API and the schema registry with the broker of this node and with the other nodes.
public final class RestApiStartup {

    private final NodeConfig config;
    private final BrokerRuntime broker;
    private final ClusterPeers peers;
    private final List<Loop> loops;
    private final Clock clock;
    private final Executor files;
    private final AccessPolicy accessPolicy;

    /// @param files reads files and the keys of identity providers; not an event loop
    public RestApiStartup(
            NodeConfig config,
            BrokerRuntime broker,
            ClusterPeers peers,
            List<Loop> loops,
            Clock clock,
            Executor files) {
        this.config = config;
        this.broker = broker;
        this.peers = peers;
        this.loops = loops;
        this.clock = clock;
        this.files = files;
        this.accessPolicy = AccessPolicy.of(config.values());
    }

    /// @param tls     of the HTTP port, if it has any
    /// @param values  the current settings of this node; called on any thread
    /// @param hmacKey random bytes
    /// @param sso     the console's single sign-on, if it has any
    public KafkaSessions sessions(
            KafkaListeners listeners,
            Optional<ListenerTls> tls,
            Supplier<ConfigValues> values,
            PasswordChecks checks,
            byte[] hmacKey,
            Optional<OidcLogin> sso)
            throws StartupException, InterruptedException {
        var logins = ListenerLogins.read(config.values(), TlsSettings.HTTP, clock);
        if (logins.keys() != null)
            logins.keys().start(SavedKeys.ofListener(config.dataDir(), TlsSettings.HTTP), loops.getFirst(), files);
        boolean isLocal =
                config.httpListener().filter(RestApiStartup::isLoopback).isPresent();
        var current = new HttpLogins(
                new CurrentLogins(TlsSettings.HTTP, logins.settings(), values),
                () -> !SaslSettings.plainLoginModule(values.get(), TlsSettings.HTTP)
                        .isEmpty(),
                listeners.loginsForHttp(isLocal, values));
        var anonymous = listeners.anonymousHttpClients(config.values().get(ServerSettings.HTTP_ANONYMOUS_OK));
        var handlers = new HttpSessions.Handlers(
                broker.saslFrameHandlers()
                        .apply(
                                sso.isPresent()
                                        ? () -> hasAccessControl() ? sso.get().addTo(current.get()) : current.get()
                                        : current,
                                checks),
                broker.frameHandler(),
                sso.isPresent() ? anonymous.withLogins() : anonymous,
                name -> tls.map(settings -> settings.principal(name)).orElse(KafkaPrincipal.ANONYMOUS));

        var cluster = new HttpSession.Cluster(
                config.nodeId(),
                listeners.firstName(),
                peers.quorum()::image,
                userRequests("http"),
                userRequests("http polls"),
                peers.quorum().peers().health()::lacksPeers,
                clock);
        return new HttpSessions(handlers, cluster, loops, clock, hmacKey);
    }

    /// The console's single sign-on; empty if the settings name no provider.
    public Optional<OidcLogin> singleSignOn(KeyRing keys) throws StartupException {
        return OidcSettings.isEnabled(config.values())
                ? Optional.of(new OidcLogin(
                        config.values(), keys, new StoredRevocations(peers.quorum(), loops.getFirst()), clock))
                : Optional.empty();
    }

    /// Without access control, everybody whom the provider admits would be an administrator.
    public SingleSignOn closedUntilEnforced(SingleSignOn login) {
        return new GuardedSignOn(
                login,
                this::hasAccessControl,
                name -> peers.quorum().image().accessControl().isOwnName(name));
    }

    private boolean hasAccessControl() {
        var image = peers.quorum().image();
        return accessPolicy.isEnforced(image) && image.level().includes(ClusterLevel.USERS);
    }

    /// Sends on channels of its own.
    private HttpSession.UserRequests userRequests(String purpose) {
        var channels = new PeerChannelPool((node, loop) -> peers.channel(node, loop, purpose), loops);
        return (node, request, timeout) -> channels.send(node, PeerApi.USER_REQUEST, request.encode(), timeout);
    }

    /// @param metrics what this node has measured
    public RestApi restApi(KafkaSessions sessions, PrometheusMetrics metrics, SchemaStore schemas) {
        schemas.countIn(metrics.memory());
        metrics.recordFlows(peers.quorum()::image);
        var node = nodeSession("new records", "");
        return new RestApi(
                sessions,
                (id, request, timeout) -> node.send(id, Call.of(request).withVersion(NodeFetches.VERSION), timeout),
                new HttpMembers(peers, loops),
                new MetricsSources(metrics.samples(), new HttpMetrics(peers, loops.getFirst()), metrics.memory()),
                new RecordCodecs(
                        new SchemaRecordEncoder(schemas, accessPolicy), new SchemaRecordDecoder(schemas, accessPolicy)),
                config.maxHttpRequests());
    }

    /// @param appends appends to the topic of the registry
    public SchemaStore schemaStore(SchemaAppends appends) {
        var tiering = broker.tiering();
        return new SchemaStore(
                nodeSession("schemas", ""),
                appends,
                BuildInfo.CURRENT.version(),
                () -> tiering == null || tiering.backups().newer().areIdsChecked());
    }

    public SchemaApi schemaApi(KafkaSessions sessions, SchemaStore store) {
        return new SchemaApi(sessions, store, accessPolicy, new AuditLog(clock));
    }

    /// Bridges to RabbitMQ reach the cluster as the REST API does, but with the rights of this node.
    public RabbitBridges bridges(KafkaListeners listeners) {
        return new RabbitBridges(purpose -> nodeSession(purpose, listeners.firstName()));
    }

    /// Begins to count the queues as the REST API does, but with the rights of this node.
    public QueueGauges queueGauges(KafkaListeners listeners, Metrics metrics) {
        return QueueGauges.start(nodeSession("queue gauges", listeners.firstName()), metrics);
    }

    private NodeSession nodeSession(String purpose, String listener) {
        return new NodeSession(config.nodeId(), purpose, listener, broker.nodeFrameHandler(), peers, loops.getFirst());
    }

    private static boolean isLoopback(HostPort address) {
        var host = address.host().isEmpty() ? null : new InetSocketAddress(address.host(), 0).getAddress();
        return host != null && host.isLoopbackAddress();
    }
}
