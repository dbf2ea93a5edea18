package io.millrace.queue.delivery;

import static io.millrace.coordinator.delivery.AcknowledgeType.ACCEPT;
import static io.millrace.queue.delivery.ShareMember.acquired;
import static io.millrace.queue.delivery.ShareMember.code;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.Promise;
import io.millrace.request.ShardFixture;
import io.millrace.rpc.BrokerClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.PartitionData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

/// The life of a share session whose member uses several connections.
class ShareSessionTest extends DeliveryNodeTest {

    @Test
    void aMemberAcknowledgesOnAConnectionOfAnotherEventLoop() {
        append(2);
        a.fetch(0);
        a.connectTo(1);
        assertEquals(Errors.NONE.code(), code(a.acknowledge(0, 1, ACCEPT)));
        assertEquals(2, states.stateOf(FIRST).startOffset());
    }

    /// franz-go closes a connection on which it has not fetched for a while, and goes on renewing on the other.
    @Test
    void aSessionEndsWithTheLastOfItsConnections() {
        append(3);
        a.fetch(0);
        var fetching = a.connectTo(1);
        a.acknowledge(0, 0, ACCEPT);
        fetching.disconnect();
        fixture.runAll();
        assertEquals(Errors.NONE.code(), code(a.acknowledge(1, 1, ACCEPT)));
        a.disconnect();
        assertEquals(List.of("0: 2-2 x2"), b.fetch(0));
    }

    @Test
    void anotherUserCannotUseOrReplaceASession() {
        append(1);
        a.fetch(0);
        var other = new ShareMember(fixture, requests, "a", 1);
        other.connectionState().setPrincipal(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "other"));
        var opening = other.send(other.request(0));
        assertFalse(opening.isDone(), "the client would try again in a busy loop");
        fixture.advanceTime(500);
        short notFound = Errors.SHARE_SESSION_NOT_FOUND.code();
        assertEquals(notFound, opening.value().errorCode());
        assertEquals(notFound, other.acknowledge(0, 0, ACCEPT).value().errorCode());
        assertEquals(notFound, other.close().value().errorCode());
        other.disconnect();
        assertEquals(Errors.NONE.code(), code(a.acknowledge(0, 0, ACCEPT)));
    }

    @Test
    void aMemberThatOpensItsSessionAgainKeepsItsRecordsAndItsEarlierFetchGetsNone() {
        append(1);
        a.fetch(0);
        var earlier = a.send(a.request());
        var reconnected = new ShareMember(fixture, requests, "a", 1);
        var later = reconnected.send(reconnected.request(0));
        append(1);
        assertTrue(earlier.isDone());
        assertEquals(List.of(), acquired(earlier));
        assertEquals(List.of("0: 1-1 x1"), acquired(later));
        a.disconnect();
        assertEquals(Errors.NONE.code(), code(reconnected.acknowledge(0, 1, ACCEPT)));
    }

    @Test
    void closingOnAnotherConnectionEndsTheFetchThatWaits() {
        append(1);
        a.fetch(0);
        var waiting = a.send(a.request());
        a.connectTo(1);
        assertEquals(Errors.NONE.code(), a.close().value().errorCode());
        assertTrue(waiting.isDone());
        append(1);
        assertEquals(List.of("0: 0-0 x2", "0: 1-1 x1"), b.fetch(0));
    }

    /// franz-go fetches ahead for 5 seconds, and acknowledges only afterwards.
    @Test
    void theFetchOfAMemberWithRecordsDoesNotWaitLong() {
        append(1);
        a.fetch(0);
        var ahead = a.send(a.request().setMaxWaitMs(5_000));
        fixture.advanceTime(500);
        assertTrue(ahead.isDone());
        a.acknowledge(0, 0, ACCEPT);
        var idle = a.send(a.request().setMaxWaitMs(5_000));
        fixture.advanceTime(4_999);
        assertFalse(idle.isDone());
    }

    @Test
    void aMemberLearnsOfNewLeadersWhenItHasAcknowledgedItsRecords() {
        append(1);
        a.fetch(0, 1);
        moveLeaders();
        assertEquals(List.of(), fetchErrors());
        a.acknowledge(0, 0, ACCEPT);
        assertEquals(List.of(Errors.NOT_LEADER_OR_FOLLOWER, Errors.NOT_LEADER_OR_FOLLOWER), fetchErrors());
    }

    @Test
    void aMemberThatNeverAcknowledgesLearnsOfNewLeadersWhenItsLocksExpire() {
        append(1);
        a.fetch(0);
        moveLeaders();
        passSeconds(30);
        assertEquals(List.of(Errors.NOT_LEADER_OR_FOLLOWER), fetchErrors());
    }

    /// The former leader may learn of the change first.
    @Test
    void anAcknowledgementIsPassedOnUntilTheNewLeaderLeads() {
        var codes = new ArrayDeque<>(List.of(Errors.NOT_LEADER_OR_FOLLOWER, Errors.NONE));
        peer = new BrokerClient() {
            @Override
            public Promise<Outcome> send(ApiKeys api, short version, ApiMessage request, Duration timeout) {
                var topic = new ShareAcknowledgeTopicResponse();
                topic.partitions()
                        .add(new PartitionData().setErrorCode(codes.remove().code()));
                var response = new ShareAcknowledgeResponseData();
                response.responses().add(topic);
                return Promise.completed(new Outcome.Response(response));
            }

            @Override
            public void close() {}
        };
        append(1);
        a.fetch(0);
        moveLeaders();
        var acknowledged = a.acknowledge(0, 0, ACCEPT);
        fixture.advanceTime(100);
        assertEquals(Errors.NONE.code(), code(acknowledged));
    }

    private void moveLeaders() {
        var replicas = List.of(8, ShardFixture.NODE);
        for (int partition = 0; partition < 2; partition++)
            fixture.applyRecords(new PartitionChanged(
                    ShardFixture.ORDERS, partition, new PartitionState(replicas, replicas, List.of(), 8, 1, 1)));
        fixture.runAll();
    }

    private List<Errors> fetchErrors() {
        var response = a.send(a.request());
        fixture.advanceTime(500);
        return response.value().responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> Errors.forCode(partition.errorCode()))
                .toList();
    }
}
