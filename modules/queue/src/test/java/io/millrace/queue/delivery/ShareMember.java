package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.AcknowledgeType;
import io.millrace.disk.FileSlice;
import io.millrace.model.Promise;
import io.millrace.queue.api.ShareAcknowledgeHandler;
import io.millrace.queue.api.ShareFetchHandler;
import io.millrace.queue.api.ShareRequests;
import io.millrace.queue.api.ShareSessions;
import io.millrace.request.ConnectionState;
import io.millrace.request.ShardFixture;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.wire.LeaseField;
import io.millrace.wire.LeaseField.Lease;
import io.millrace.wire.ZeroCopyRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// A member of share group `app` that fetches from partitions of a topic, over a connection of its own.
final class ShareMember {

    private static final short VERSION = 2;

    private final ShardFixture fixture;
    private final ShareRequests requests;
    private final String id;
    private final Uuid topic;
    private TestConnection connection;
    private int epoch;
    private @Nullable Lease lease;

    /// Of topic `orders`.
    ///
    /// @param loop the event loop of its connection
    ShareMember(ShardFixture fixture, ShareRequests requests, String id, int loop) {
        this(fixture, requests, id, loop, ShardFixture.ORDERS);
    }

    ShareMember(ShardFixture fixture, ShareRequests requests, String id, int loop, Uuid topic) {
        this.fixture = fixture;
        this.requests = requests;
        this.id = id;
        this.topic = topic;
        this.connection = new TestConnection(fixture.loops.get(loop));
    }

    /// Sends further requests over a new connection, and returns the former one, which stays open.
    TestConnection connectTo(int loop) {
        var former = connection;
        connection = new TestConnection(fixture.loops.get(loop));
        return former;
    }

    ConnectionState connectionState() {
        return ConnectionState.of(connection);
    }

    /// Its requests have no session from now on.
    ShareMember withLease(Lease newLease) {
        lease = newLease;
        return this;
    }

    /// A request for up to 500 records that waits for 500 ms. The first one adds these partitions to the
    /// session.
    ShareFetchRequestData request(int... partitions) {
        var request = new ShareFetchRequestData()
                .setGroupId("app")
                .setMemberId(id)
                .setShareSessionEpoch(epoch++)
                .setMaxWaitMs(500)
                .setMinBytes(1)
                .setMaxRecords(500)
                .setBatchSize(500);
        var added = new FetchTopic().setTopicId(topic);
        for (int partition : partitions) added.partitions().add(new FetchPartition().setPartitionIndex(partition));
        if (partitions.length > 0) request.topics().add(added);
        return request;
    }

    /// Adds an acknowledgement of records of partition 0 to a fetch.
    static ShareFetchRequestData acknowledging(
            ShareFetchRequestData request, long first, long last, AcknowledgeType type) {
        var batch = new AcknowledgementBatch()
                .setFirstOffset(first)
                .setLastOffset(last)
                .setAcknowledgeTypes(List.of(type.number()));
        var partition = new FetchPartition().setPartitionIndex(0).setAcknowledgementBatches(List.of(batch));
        var topic = new FetchTopic().setTopicId(ShardFixture.ORDERS);
        topic.partitions().add(partition);
        request.topics().add(topic);
        return request;
    }

    Promise<ShareFetchResponseData> send(ShareFetchRequestData request) {
        if (lease != null) LeaseField.write(lease, request);
        var context =
                fixture.requestContext(ApiKeys.SHARE_FETCH, VERSION, connection, new TestFrame(ByteBuffer.allocate(0)));
        var response = new ShareFetchHandler(requests, 1 << 20).handle(context, request);
        response.thenAccept(_ -> context.memory().release());
        fixture.runAll();
        return response;
    }

    /// Fetches, and returns the acquired records as `partition: first-last x deliveries`. Empty if the fetch
    /// waits.
    List<String> fetch(int... partitions) {
        return acquired(send(request(partitions)));
    }

    /// The acquired records of a response; releases the bytes, as if it had been sent.
    static List<String> acquired(Promise<ShareFetchResponseData> response) {
        var all = new ArrayList<String>();
        if (!response.isDone()) return all;
        for (var topic : response.value().responses()) {
            for (var partition : topic.partitions()) {
                for (var records : partition.acquiredRecords())
                    all.add("%d: %d-%d x%d"
                            .formatted(
                                    partition.partitionIndex(),
                                    records.firstOffset(),
                                    records.lastOffset(),
                                    records.deliveryCount()));
                if (partition.records() instanceof ZeroCopyRecords placed) ((FileSlice) placed.source()).release();
            }
        }
        return all;
    }

    /// Acknowledges records of partition 0.
    Promise<ShareAcknowledgeResponseData> acknowledge(long first, long last, AcknowledgeType type) {
        var batch = new ShareAcknowledgeRequestData.AcknowledgementBatch()
                .setFirstOffset(first)
                .setLastOffset(last)
                .setAcknowledgeTypes(List.of(type.number()));
        var acknowledged = new AcknowledgeTopic().setTopicId(topic);
        acknowledged
                .partitions()
                .add(new AcknowledgePartition().setPartitionIndex(0).setAcknowledgementBatches(List.of(batch)));
        var request = acknowledgeRequest(epoch++);
        request.topics().add(acknowledged);
        return send(request.setIsRenewAck(type == AcknowledgeType.RENEW));
    }

    /// Ends the session.
    Promise<ShareAcknowledgeResponseData> close() {
        return send(acknowledgeRequest(ShareSessions.FINAL_EPOCH));
    }

    private ShareAcknowledgeRequestData acknowledgeRequest(int sessionEpoch) {
        return new ShareAcknowledgeRequestData()
                .setGroupId("app")
                .setMemberId(id)
                .setShareSessionEpoch(sessionEpoch);
    }

    Promise<ShareAcknowledgeResponseData> send(ShareAcknowledgeRequestData request) {
        if (lease != null) LeaseField.write(lease, request);
        var context = fixture.requestContext(
                ApiKeys.SHARE_ACKNOWLEDGE, VERSION, connection, new TestFrame(ByteBuffer.allocate(0)));
        var response = new ShareAcknowledgeHandler(requests).handle(context, request);
        fixture.runAll();
        return response;
    }

    /// The error for partition 0.
    static short code(Promise<ShareAcknowledgeResponseData> response) {
        return response.value()
                .responses()
                .iterator()
                .next()
                .partitions()
                .getFirst()
                .errorCode();
    }

    void disconnect() {
        connection.disconnect();
        fixture.runAll();
    }
}
