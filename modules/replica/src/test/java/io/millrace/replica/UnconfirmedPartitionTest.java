package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.metadata.command.ControllerResponse.AlteredIsr;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.replica.append.AppendResult.Appended;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A new partition has its only replica on node 1, and may move to another node until this one has confirmed it.
class UnconfirmedPartitionTest extends ReplicationTest {

    private static final PartitionState CREATED =
            PartitionState.ofReplicas(List.of(ReplicaFixture.NODE)).asUnconfirmed();

    @BeforeEach
    void create() {
        fixture.change(
                new TopicCreated(ReplicaFixture.ORDERS, "orders"),
                new PartitionCreated(ReplicaFixture.ORDERS, 0, CREATED));
        fixture.runUntilIdle();
    }

    @Test
    void nothingIsAcknowledgedBeforeThePartitionIsConfirmed() {
        assertEquals(List.of(ReplicaFixture.NODE), peers.requestedIsr());
        var committed = partition().append(fixture.batch(), (short) -1, () -> {});
        var written = partition().append(fixture.batch(), (short) 1, () -> {});
        fixture.runUntilIdle();
        assertFalse(committed.isDone());
        assertFalse(written.isDone());
        assertEquals(0, partition().highWatermark());

        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, CREATED.confirmed()));
        fixture.runUntilIdle();
        assertInstanceOf(Appended.class, committed.value());
        assertInstanceOf(Appended.class, written.value());
        assertEquals(6, partition().highWatermark());
    }

    @Test
    void theConfirmationIsRepeatedUntilTheControllerHasIt() {
        peers.respond(new IsrAltered(List.of(new AlteredIsr(ORDERS, Errors.NOT_CONTROLLER, CREATED))));
        fixture.loop.advanceTime(500);
        fixture.runUntilIdle();
        assertEquals(List.of(ReplicaFixture.NODE), peers.requestedIsr());

        var confirmed = CREATED.confirmed();
        peers.respond(new IsrAltered(List.of(new AlteredIsr(ORDERS, Errors.NONE, confirmed))));
        fixture.change(new PartitionChanged(ReplicaFixture.ORDERS, 0, confirmed));
        fixture.loop.advanceTime(500);
        fixture.runUntilIdle();
        assertEquals(0, peers.pendingCommands());
    }
}
