package io.millrace.link.cluster;

import io.millrace.config.ConfigValues;
import io.millrace.disk.FileSlice;
import io.millrace.link.connection.Call;
import io.millrace.link.query.LinkQuery;
import io.millrace.link.query.LinkReport;
import io.millrace.link.query.ReplicaReport;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.Requester;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.Loop;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.request.coordinator.CoordinatorLocation;
import io.millrace.rpc.BrokerClient;
import io.millrace.wire.ZeroCopyRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// This cluster, as one event loop of this node sees it. Requests have the rights of a node.
public final class LocalCluster implements Brokers {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// For requests to this node, which always responds. A response that came later could not release its file.
    private static final Duration OWN_TIMEOUT = Duration.ofMinutes(1);

    /// Short, so that a node which hangs does not hold up the status of the others.
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

    private static final int QUERY_CHANNEL = 1;

    private final Shard shard;
    private final ShardContext context;
    private final BrokerClients clients;
    private final Quorum quorum;
    private final AutoTopicCreator topics;
    private final Requester requester;

    public LocalCluster(
            Shard shard, ShardContext context, BrokerClients clients, Quorum quorum, AutoTopicCreator topics) {
        this(shard, context, clients, quorum, topics, Requester.NODE);
    }

    private LocalCluster(
            Shard shard,
            ShardContext context,
            BrokerClients clients,
            Quorum quorum,
            AutoTopicCreator topics,
            Requester requester) {
        this.shard = shard;
        this.context = context;
        this.clients = clients;
        this.quorum = quorum;
        this.topics = topics;
        this.requester = requester;
    }

    /// The same cluster, for the commands of one client's request.
    public LocalCluster onBehalfOf(Requester client) {
        return new LocalCluster(shard, context, clients, quorum, topics, client);
    }

    /// Sends a command to the controller. Completes when [#image] has its outcome.
    public Promise<ControllerResponse> submit(ControllerCommand command) {
        return quorum.submitWithRetries(command, loop(), requester)
                .flatMap(response -> latestImage().map(_ -> response));
    }

    /// Completes when [#image] is as new as that of any loop of this node.
    public Promise<ClusterImage> latestImage() {
        return whenApplied(shard, quorum.image().index());
    }

    /// Like [Shard#whenImageAt], but in a later task, when all parts of the loop have heard of the image.
    public static Promise<ClusterImage> whenApplied(Shard shard, long index) {
        var applied = new Promise<ClusterImage>();
        shard.whenImageAt(index).thenAccept(_ -> Shards.execute(shard, () -> applied.complete(shard.image())));
        return applied;
    }

    /// The same, with a refusal as a failure.
    public Task<ControllerResponse> change(ControllerCommand command) {
        return submit(command)
                .<ControllerResponse>tryMap(response -> response instanceof ControllerResponse.Refused refused
                        ? Result.failed(refused.message())
                        : Result.of(response))
                .guarded(SourceCluster::onUnusableAnswer);
    }

    /// Asks all nodes about their replicas of these topics. Each answers with metadata that is as new as [#image].
    public Promise<LinkReport.Replicas> replicasOf(List<Uuid> ids) {
        var query = new LinkQuery.OfReplicas(image().index(), ids);
        var asked = ids.isEmpty() ? List.<Integer>of() : nodes();
        return Promise.allOf(
                        asked,
                        node -> ask(node, query, LinkReport.Replicas.class).result())
                .map(replies -> {
                    var all = new ArrayList<ReplicaReport>();
                    for (var reply : replies)
                        if (reply instanceof Result.Success<LinkReport.Replicas> answer)
                            all.addAll(answer.value().all());
                    return new LinkReport.Replicas(all);
                });
    }

    public <R extends LinkReport> Task<R> ask(int node, LinkQuery query, Class<R> type) {
        return LinkQueries.ask(call -> send(node, QUERY_CHANNEL, call, QUERY_TIMEOUT), query, type);
    }

    @Override
    public <R extends ApiMessage> Task<R> send(int node, Call<R> call) {
        return send(node, 0, call, node == context.nodeId() ? OWN_TIMEOUT : TIMEOUT)
                .then(response -> response instanceof FetchResponseData fetched
                        ? readFiles(fetched).map(_ -> response)
                        : Task.of(response));
    }

    private <R extends ApiMessage> Task<R> send(int node, int channel, Call<R> call, Duration timeout) {
        if (node < 0) return Task.failed("a partition has no leader in this cluster");
        int version = call.maxVersion();
        return clients.send(node, channel, call.api(), version, call.request().apply(version), timeout)
                .<R>tryMap(outcome -> switch (outcome) {
                    case BrokerClient.Outcome.Response(var message) ->
                        Result.of(call.responseType().cast(message));
                    case BrokerClient.Outcome.NoResponse(var reason) ->
                        Result.failed("node %d does not answer: %s".formatted(node, reason));
                })
                .guarded(SourceCluster::onUnusableAnswer);
    }

    /// A response of this node itself has parts of files instead of bytes.
    private Task<List<FetchResponseData.PartitionData>> readFiles(FetchResponseData response) {
        return Task.collect(
                response.responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .toList(),
                partition -> {
                    if (!(partition.records() instanceof ZeroCopyRecords(var _, FileSlice file)))
                        return Task.of(partition);
                    return onFileThread(() -> read(file), file::release)
                            .andFinally(file::release)
                            .map(bytes -> partition.setRecords(MemoryRecords.readableRecords(bytes)));
                });
    }

    /// Runs work that blocks or takes long.
    ///
    /// @param ifAbandoned runs on that thread if this loop has ended meanwhile
    public <T> Task<T> onFileThread(Supplier<Result<T>> work, Runnable ifAbandoned) {
        return FileTaskRunner.of(context)
                .submit(shard, work, () -> Result.<T>failed("a log cannot be read"), _ -> ifAbandoned.run())
                .map(Task::from)
                .orElseGet(() -> Task.failed("the file threads are busy"))
                .guarded(SourceCluster::onUnusableAnswer);
    }

    private static Result<ByteBuffer> read(FileSlice file) {
        try {
            return Result.of(file.readFully());
        } catch (IOException e) {
            return Result.failed("a log cannot be read: " + e.getMessage());
        }
    }

    @Override
    public List<Integer> nodes() {
        return image().nodes().stream()
                .filter(node -> !node.isFenced())
                .map(Node::id)
                .sorted()
                .toList();
    }

    @Override
    public Task<Integer> coordinatorOf(String group) {
        return createInternal(TopicNameRules.CONSUMER_OFFSETS)
                .tryMap(_ -> CoordinatorLocation.find(image(), TopicNameRules.CONSUMER_OFFSETS, group)
                        .map(location -> Result.of(location.node()))
                        .orElseGet(() -> Result.failed("group " + group + " has no coordinator in this cluster")));
    }

    /// See [AutoTopicCreator#createInternal].
    public Promise<Errors> createInternal(String topic) {
        return topics.createInternal(shard, topic);
    }

    public CreationDefaults creationDefaults() {
        return topics.creationDefaults(image());
    }

    /// Completes on this loop after `delayNs`.
    public Promise<Boolean> after(long delayNs) {
        var passed = new Promise<Boolean>();
        loop().schedule(delayNs, () -> passed.complete(true));
        return passed;
    }

    /// A new random id.
    public Uuid newId() {
        return topics.newTopicId();
    }

    public ClusterImage image() {
        return shard.image();
    }

    public Shard shard() {
        return shard;
    }

    public Loop loop() {
        return shard.loop();
    }

    public int nodeId() {
        return context.nodeId();
    }

    public Clock clock() {
        return context.clock();
    }

    /// The settings of a topic, with the defaults of this node.
    public ConfigValues topicValues(String topic) {
        return context.topicValues().apply(image(), topic);
    }

    public Metrics metrics() {
        return context.metrics();
    }

    public void close() {
        clients.close();
    }
}
