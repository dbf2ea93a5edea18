package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.model.PartitionId;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.cluster.TransactionModel.ProducerFields;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class TransactionModelTest {

    private static final long PRODUCER_A = 7;
    private static final long PRODUCER_B = 8;

    private final TransactionModel model = new TransactionModel(new PartitionId(new Uuid(1, 1), 0));

    private void record(long offset, long producer, int epoch) {
        model.onCommitted(offset, new ProducerFields(producer, (short) epoch, true, false));
    }

    private void marker(long offset, long producer, int epoch) {
        model.onCommitted(offset, new ProducerFields(producer, (short) epoch, true, true));
    }

    @Test
    void theFirstOpenTransactionLimitsTheStableOffset() {
        record(0, PRODUCER_A, 0);
        record(1, PRODUCER_B, 0);
        record(2, PRODUCER_A, 0);
        assertEquals(0, model.firstOpenOffset(0));
        marker(3, PRODUCER_A, 1);
        assertEquals(1, model.firstOpenOffset(0));
        marker(4, PRODUCER_B, 1);
        assertEquals(Long.MAX_VALUE, model.firstOpenOffset(0));
    }

    @Test
    void transactionsBeforeTheLogStartAreIgnored() {
        record(0, PRODUCER_A, 0);
        assertEquals(Long.MAX_VALUE, model.firstOpenOffset(1));
    }

    @Test
    void anEarlierEpochIsAViolation() {
        record(0, PRODUCER_A, 0);
        marker(1, PRODUCER_A, 1);
        assertThrows(InvariantViolation.class, () -> record(2, PRODUCER_A, 0));
    }
}
