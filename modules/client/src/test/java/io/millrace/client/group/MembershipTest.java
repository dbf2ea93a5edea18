package io.millrace.client.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.junit.jupiter.api.Test;

final class MembershipTest {

    private static final Uuid TOPIC = new Uuid(1, 1);

    private final Membership membership = new Membership("group", "member", "orders", 60_000);

    private static ConsumerGroupHeartbeatResponseData accepted(int epoch, Uuid topic, Integer... partitions) {
        return new ConsumerGroupHeartbeatResponseData()
                .setMemberEpoch(epoch)
                .setAssignment(new Assignment()
                        .setTopicPartitions(
                                List.of(new TopicPartitions().setTopicId(topic).setPartitions(List.of(partitions)))));
    }

    @Test
    void aMemberJoinsAndReportsWhatItReads() {
        var join = membership.heartbeat();
        assertEquals(0, join.memberEpoch());
        assertEquals(List.of("orders"), join.subscribedTopicNames());

        membership.onAccepted(accepted(3, TOPIC, 0, 1));
        assertEquals(Set.of(0, 1), membership.added());
        assertNull(membership.heartbeat().topicPartitions());
        membership.adopt();
        var report = membership.heartbeat();
        assertEquals(3, report.memberEpoch());
        assertEquals(List.of(0, 1), report.topicPartitions().getFirst().partitions());
    }

    @Test
    void aRevokedPartitionIsReportedUntilTheMemberHasGivenItUp() {
        membership.onAccepted(accepted(3, TOPIC, 0, 1));
        membership.adopt();
        membership.onAccepted(accepted(3, TOPIC, 1));
        assertEquals(Set.of(0), membership.revoked());
        assertNull(membership.heartbeat().topicPartitions());
        membership.adopt();
        assertEquals(
                List.of(1), membership.heartbeat().topicPartitions().getFirst().partitions());
    }

    @Test
    void aFencedMemberJoinsAgainWithoutPartitions() {
        membership.onAccepted(accepted(3, TOPIC, 0));
        membership.adopt();
        membership.onFenced();
        assertFalse(membership.owns(0));
        assertEquals(0, membership.heartbeat().memberEpoch());
        assertEquals(List.of(), membership.heartbeat().topicPartitions());
    }

    @Test
    void partitionsOfATopicThatWasCreatedAgainAreNew() {
        membership.onAccepted(accepted(3, TOPIC, 0));
        membership.adopt();
        membership.onAccepted(accepted(4, new Uuid(2, 2), 0));
        assertFalse(membership.owns(0));
        assertEquals(Set.of(0), membership.added());
    }
}
