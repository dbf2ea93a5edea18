package io.millrace.client.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.Failure;
import io.millrace.client.produce.TopicProducer.Outcome;
import io.millrace.wire.RefusedAfterAppendField;
import java.util.List;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What a request does when the leader of its partition changes. The leader's responses are given.
class TopicProducerTest {

    private static final short VERSION = 12;

    private final OrdersLeader leader = new OrdersLeader();
    private final IdempotentProducers producers = new IdempotentProducers();

    private static PartitionProduceResponse refusedBeforeAppend() {
        return new PartitionProduceResponse().setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
    }

    private static PartitionProduceResponse refusedAfterAppend() {
        var response = refusedBeforeAppend();
        RefusedAfterAppendField.write(response, VERSION);
        return response;
    }

    private Outcome write(short acks, @Nullable IdempotencyKey key) throws Exception {
        var messages = List.of(new NewMessage(null, UTF_8.encode("1"), List.of(), null, null));
        return new TopicProducer(leader, "orders", acks, key, producers)
                .write(messages, new RecognizedBatches(1 << 30, System.nanoTime()))
                .getFirst();
    }

    private Outcome write() throws Exception {
        return write(TopicProducer.ACKS_ALL, null);
    }

    /// What the partition recognizes a batch by.
    private RecordBatch received(int request) {
        var topic = leader.requests.get(request).topicData().iterator().next();
        var records = (MemoryRecords) topic.partitionData().getFirst().records();
        return records.batches().iterator().next();
    }

    private static PartitionProduceResponse refused(Errors code) {
        return new PartitionProduceResponse().setErrorCode(code.code());
    }

    @Test
    void aMessageThatWasNotAppendedIsSentAgain() throws Exception {
        for (short acks : new short[] {TopicProducer.ACKS_ALL, 1}) {
            leader.responses.addAll(List.of(refusedBeforeAppend(), OrdersLeader.written(7)));
            assertEquals(
                    7,
                    assertInstanceOf(Outcome.Written.class, write(acks, null)).offset());
        }
    }

    /// The new leader may have it, and then recognizes it.
    @Test
    void aMessageThatWasAppendedIsSentAgainAsTheSameBatch() throws Exception {
        leader.responses.addAll(
                List.of(refusedAfterAppend(), refused(Errors.REQUEST_TIMED_OUT), OrdersLeader.written(7)));
        assertEquals(7, assertInstanceOf(Outcome.Written.class, write()).offset());
        assertTrue(received(0).hasProducerId());
        for (int i = 1; i < 3; i++) {
            assertEquals(received(0).producerId(), received(i).producerId());
            assertEquals(received(0).baseSequence(), received(i).baseSequence());
        }
    }

    /// A leader can lose what it has confirmed, so the batches of a producer would not follow each other.
    @Test
    void withAcks1AMessageThatWasAppendedIsNotSentAgain() throws Exception {
        leader.responses.addAll(List.of(refusedAfterAppend(), OrdersLeader.written(7)));
        var failed = assertInstanceOf(Outcome.Failed.class, write((short) 1, null));
        assertInstanceOf(Failure.Unconfirmed.class, failed.failure());
        assertEquals(1, leader.responses.size());
        assertFalse(received(0).hasProducerId());
    }

    /// The partition remembers each producer for a while.
    @Test
    void aProducerWritesTheNextBatchWhenItsLastOneIsCommitted() throws Exception {
        for (int i = 0; i < 3; i++) leader.responses.add(OrdersLeader.written(i));
        for (int i = 0; i < 3; i++) write();
        assertEquals(received(0).producerId(), received(2).producerId());
        assertEquals(
                List.of(0, 1, 2),
                List.of(
                        received(0).baseSequence(),
                        received(1).baseSequence(),
                        received(2).baseSequence()));
    }

    /// A late copy of its batch could still be appended.
    @Test
    void aProducerWithoutAKnownOutcomeIsNotUsedAgain() throws Exception {
        leader.responses.addAll(List.of(refusedAfterAppend(), OrdersLeader.written(0), OrdersLeader.written(1)));
        write();
        write();
        assertNotEquals(received(1).producerId(), received(2).producerId());
    }

    /// Possible after an unclean leader election.
    @Test
    void anotherProducerGoesOnWhereThePartitionHasLostMessages() throws Exception {
        leader.responses.addAll(List.of(refused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER), OrdersLeader.written(7)));
        assertEquals(7, assertInstanceOf(Outcome.Written.class, write()).offset());
        assertNotEquals(received(0).producerId(), received(1).producerId());
    }

    /// Trying them one after the other would take long.
    @Test
    void idleProducersOfAPartitionThatHasLostMessagesAreForgotten() throws Exception {
        var topic = leader.image().readableTopic("orders").orElseThrow();
        var partition = new IdempotentProducers.Partition(topic.id(), 0);
        for (int id = 1; id <= 5; id++) producers.release(partition, new IdempotentProducers.Producer(id, 10), 1);
        leader.responses.addAll(List.of(refused(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER), OrdersLeader.written(7)));
        assertEquals(7, assertInstanceOf(Outcome.Written.class, write()).offset());
        assertEquals(11, received(0).baseSequence());
        assertEquals(0, received(1).baseSequence());
    }

    /// The message may be in the log, whatever the last answer says.
    @Test
    void aFailureAfterAnUnknownOutcomeIsUnknownToo() throws Exception {
        leader.responses.addAll(List.of(refusedAfterAppend(), refused(Errors.TOPIC_AUTHORIZATION_FAILED)));
        assertInstanceOf(
                Failure.Unconfirmed.class,
                assertInstanceOf(Outcome.Failed.class, write()).failure());
    }

    @Test
    void withAKeyItIsSentAgain() throws Exception {
        leader.responses.addAll(List.of(refusedAfterAppend(), OrdersLeader.written(7)));
        assertEquals(
                7,
                assertInstanceOf(Outcome.Written.class, write(TopicProducer.ACKS_ALL, new IdempotencyKey(1L << 62)))
                        .offset());
    }
}
