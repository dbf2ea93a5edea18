package io.millrace.link.cluster;

import io.millrace.config.HostPort;
import io.millrace.link.connection.Call;
import io.millrace.link.connection.SourceConnection;
import io.millrace.model.Failure;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.net.Loop;
import io.millrace.wire.PrivateTag;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The source of a link: finds its brokers, and keeps connections to them.
///
/// Invariant: only brokers that the expected cluster has named are used. So a host name that is switched to
/// another cluster, or to this cluster, brings no foreign records.
public final class SourceCluster implements Brokers {

    private static final Logger LOG = LoggerFactory.getLogger(SourceCluster.class);

    /// The channel of all requests that a broker answers at once.
    private static final int CONTROL_CHANNEL = 0;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_BROKERS = 10_000;

    private record Channel(HostPort broker, int number) {}

    private final List<HostPort> bootstrap;
    private final String clusterId;
    private final SourceConnection.Factory factory;
    private final Loop loop;
    private final SortedMap<Integer, HostPort> brokers = new TreeMap<>();
    private final Map<Channel, SourceConnection> connections = new LinkedHashMap<>();

    /// Gets the requests that any broker can answer, until it fails.
    private HostPort contact;

    private int controller = -1;
    private boolean isClosed;

    /// @param clusterId empty if it is not known yet
    SourceCluster(List<HostPort> bootstrap, String clusterId, SourceConnection.Factory factory, Loop loop) {
        this.bootstrap = bootstrap;
        this.clusterId = clusterId;
        this.factory = factory;
        this.loop = loop;
        this.contact = bootstrap.getFirst();
    }

    /// Asks for the brokers, and for these topics. Tries as many brokers as the link names.
    ///
    /// @param topics null for all
    public Task<SourceMetadata> metadata(@Nullable Collection<String> topics) {
        var request = new MetadataRequestData().setAllowAutoTopicCreation(false);
        if (topics == null) request.setTopics(null);
        else for (var name : topics) request.topics().add(new MetadataRequestTopic().setName(name));
        var withSplits = request.duplicate();
        PrivateTag.SPLITS.add(withSplits);
        // tagged fields exist from version 9 on
        var call = new Call<>(
                ApiKeys.METADATA, 7, 12, version -> version < 9 ? request : withSplits, MetadataResponseData.class);
        return metadata(call, bootstrap.size());
    }

    private Task<SourceMetadata> metadata(Call<MetadataResponseData> call, int attempts) {
        var asked = contact;
        return sendToAny(call).then(response -> accept(asked, response)).handle(reply -> {
            if (reply instanceof Result.Success) return Task.completed(reply);
            if (reply.hasFailed(Failure.Kind.UNSUPPORTED)) return Task.failed(asked + " is older than Kafka 2.1");
            turnAwayFrom(asked);
            return attempts > 1 ? metadata(call, attempts - 1) : Task.completed(reply);
        });
    }

    private Task<SourceMetadata> accept(HostPort asked, MetadataResponseData response) {
        var metadata = SourceMetadata.of(response);
        if (!metadata.clusterId().matches("[!-~]{1,100}")) return Task.failed(asked + " names no valid cluster id");
        if (!clusterId.isEmpty() && !clusterId.equals(metadata.clusterId()))
            return Task.failed(
                    "%s belongs to cluster %s, not to the source %s; if it was restored from the source, `millrace link resume` goes on with it"
                            .formatted(asked, metadata.clusterId(), clusterId));
        if (response.brokers().isEmpty() || response.brokers().size() > MAX_BROKERS)
            return Task.failed(
                    "%s names %d brokers".formatted(asked, response.brokers().size()));
        controller = response.controllerId();
        brokers.clear();
        for (var broker : response.brokers()) brokers.put(broker.nodeId(), new HostPort(broker.host(), broker.port()));
        var known = new HashSet<>(addresses());
        closeIf(channel -> !known.contains(channel.broker()));
        return Task.of(metadata);
    }

    /// The last metadata seems to be outdated: ask another broker next.
    public void doubtMetadata() {
        turnAwayFrom(contact);
    }

    private void turnAwayFrom(HostPort broker) {
        var all = addresses();
        if (contact.equals(broker)) contact = all.get((all.indexOf(broker) + 1) % all.size());
    }

    private List<HostPort> addresses() {
        return Stream.concat(bootstrap.stream(), brokers.values().stream())
                .distinct()
                .toList();
    }

    public <R extends ApiMessage> Task<R> sendToAny(Call<R> call) {
        return send(new Channel(contact, CONTROL_CHANNEL), call, TIMEOUT);
    }

    /// In a cluster with ZooKeeper, only the controller creates topics.
    public <R extends ApiMessage> Task<R> sendToController(Call<R> call) {
        return metadata(List.of())
                .then(_ -> brokers.containsKey(controller) ? send(controller, call) : sendToAny(call));
    }

    @Override
    public <R extends ApiMessage> Task<R> send(int node, Call<R> call) {
        return send(node, CONTROL_CHANNEL, call, TIMEOUT);
    }

    /// @param channel a positive number: requests on different channels do not wait for each other
    public <R extends ApiMessage> Task<R> send(int node, int channel, Call<R> call, Duration timeout) {
        var broker = brokers.get(node);
        if (broker == null)
            return Task.failed(
                    node < 0
                            ? "a partition has no leader at the source"
                            : "broker " + node + " of the source is not available");
        return send(new Channel(broker, channel), call, timeout);
    }

    private <R extends ApiMessage> Task<R> send(Channel channel, Call<R> call, Duration timeout) {
        if (isClosed) return Task.failed("the link has changed, or the source has taken too long");
        return connections
                .computeIfAbsent(channel, _ -> factory.open(channel.broker(), loop))
                .send(call, timeout)
                .guarded(SourceCluster::onUnusableAnswer);
    }

    /// An answer of a broker can be anything. So an exception fails only its chain, and the link tries again.
    static Failure onUnusableAnswer(RuntimeException e) {
        LOG.warn("a link cannot use the answer of a broker", e);
        return new Failure(Failure.Kind.UNAVAILABLE, "the answer of a broker cannot be used: " + e);
    }

    @Override
    public List<Integer> nodes() {
        return List.copyOf(brokers.keySet());
    }

    @Override
    public Task<Integer> coordinatorOf(String group) {
        var call = Call.of(new FindCoordinatorRequestData().setKey(group), 1, 3, FindCoordinatorResponseData.class);
        return sendToAny(call)
                .then(response -> response.errorCode() == 0
                        ? Task.of(response.nodeId())
                        : Task.failed("the source names no coordinator of group %s: %s"
                                .formatted(group, Errors.forCode(response.errorCode()))));
    }

    /// Fails the pending requests and all later requests.
    public void close() {
        isClosed = true;
        closeIf(_ -> true);
    }

    private void closeIf(Predicate<Channel> isClosing) {
        for (var channel : connections.keySet().stream().filter(isClosing).toList()) {
            var connection = connections.remove(channel);
            if (connection != null) connection.close();
        }
    }
}
