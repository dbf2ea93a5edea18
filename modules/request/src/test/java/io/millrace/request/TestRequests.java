package io.millrace.request;

import io.millrace.config.ConfigValues;
import io.millrace.config.DerivedDefaults;
import io.millrace.config.LayeredServerConfig;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.record.BatchCompressor;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.RecordReader;
import io.millrace.replica.Shard;
import io.millrace.replica.context.Peers;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.validation.BatchCodecs;
import io.millrace.replica.validation.RecordScannerPool;
import io.millrace.wire.Request;
import io.millrace.wire.record.KafkaBatchDecompressor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;

/// Creates request contexts, shards and cluster images for tests of handlers. The cluster has one node, 7.
public final class TestRequests {

    public static final String LISTENER = "CLIENTS";
    public static final Uuid ORDERS = new Uuid(3, 4);

    private TestRequests() {}

    /// A request in the cluster of [#cluster].
    public static RequestContext of(int version) {
        return of(version, shard(cluster()));
    }

    public static RequestContext of(int version, Shard shard) {
        return of(ApiKeys.API_VERSIONS, version, shard);
    }

    public static RequestContext of(ApiKeys api, int version, Shard shard) {
        var request = new Request(api, (short) version, 1, "app", ByteBuffer.allocate(0));
        var connection = new TestConnection(shard.loop());
        return new RequestContext(
                request,
                connection,
                shard,
                new TestFrame(ByteBuffer.allocate(0)),
                new ApiMetrics(Metrics.NONE, api),
                new RequestMemory(MemoryAccount.UNLIMITED, MemoryAccount.Purpose.REQUEST, connection));
    }

    /// A shard with this cluster image. It belongs to no [Shards], so it opens no partitions.
    public static Shard shard(ClusterImage image) {
        var shard = new Shard(new ImmediateLoop(), shardContext());
        shard.applyImage(image);
        return shard;
    }

    /// The context of a shard. There is no log directory, since no partitions are opened.
    @SuppressWarnings("NullAway")
    public static ShardContext shardContext() {
        RecordReader noReader = (batch, visitor) -> {
            throw new UnsupportedOperationException("no records in this test");
        };
        BatchCompressor noPacker = (batch, codec, level, _) -> {
            throw new UnsupportedOperationException("no records in this test");
        };
        BatchFilter noFilter = (batch, kept, horizon) -> {
            throw new UnsupportedOperationException("no records in this test");
        };
        return new ShardContext(
                7,
                Uuid.ONE_UUID,
                null,
                new BatchCodecs(noReader, noPacker, noFilter, new RecordScannerPool(KafkaBatchDecompressor::new)),
                ImmediateLoop.CLOCK,
                Metrics.NONE,
                (_, _) -> ConfigValues.EMPTY,
                _ -> ConfigValues.EMPTY,
                Peers.none());
    }

    /// The settings of node 7 if it is started with these.
    public static EffectiveConfig configs(Map<String, String> start) {
        var host = new DerivedDefaults.HostResources(2, 1L << 30, 1024, true, 1);
        return new EffectiveConfig(7, LayeredServerConfig.of(start, host));
    }

    /// Sends a request to a handler, and checks that the response can be encoded in this version.
    public static <Q extends ApiMessage, A extends ApiMessage> A send(
            ApiHandler<Q, A> handler, int version, Q request) {
        return encoded(handler.handle(of(version), request), version);
    }

    public static <A extends ApiMessage> A encoded(Promise<A> promise, int version) {
        var response = promise.value();
        MessageUtil.toByteBufferAccessor(response, (short) version);
        return response;
    }

    /// Node 7 leads every partition of `orders` and of `__consumer_offsets`.
    public static ClusterImage cluster() {
        var records = new ArrayList<MetadataRecord>();
        records.add(node());
        addTopic(records, "orders", ORDERS, 2);
        addTopic(records, TopicNameRules.CONSUMER_OFFSETS, new Uuid(5, 6), 16);
        return ClusterImage.EMPTY.after(records, 1);
    }

    /// The registration of node 7.
    public static MetadataRecord node() {
        var endpoints = List.of(new Endpoint(LISTENER, "example.org", 9092, "PLAINTEXT"));
        return new MetadataRecord.NodeRegistered(
                new Node(7, Uuid.ONE_UUID, Uuid.ONE_UUID, "", endpoints, NodeState.ACTIVE));
    }

    private static void addTopic(List<MetadataRecord> records, String name, Uuid id, int partitions) {
        records.add(new MetadataRecord.TopicCreated(id, name));
        for (int i = 0; i < partitions; i++) {
            records.add(new MetadataRecord.PartitionCreated(id, i, PartitionState.ofReplicas(List.of(7))));
        }
    }
}
