package io.millrace.sim.workload.txn;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.sim.InvariantViolation;
import org.junit.jupiter.api.Test;

class TransactionalIdOwnerTest {

    private final TransactionalIdOwner idOwner = new TransactionalIdOwner("payers");

    private TransactionalIdOwner.Grant grant(long requestNs, long responseNs) {
        int requestNumber = idOwner.onRequest();
        idOwner.onResponse(requestNumber);
        return idOwner.onGranted(requestNumber, requestNs, responseNs);
    }

    @Test
    void aLaterInitialisationTakesOver() {
        var first = grant(10, 20);
        assertTrue(idOwner.isCertainOwner(first));
        assertDoesNotThrow(() -> idOwner.checkSuccess(idOwner.isReplaced(first), "a record"));

        var second = grant(30, 40);
        assertTrue(idOwner.isReplaced(first));
        assertFalse(idOwner.isReplaced(second));
        assertTrue(idOwner.isCertainOwner(second));
        assertThrows(InvariantViolation.class, () -> idOwner.checkSuccess(idOwner.isReplaced(first), "a record"));
    }

    @Test
    void afterConcurrentRequestsEitherProducerMayOwnTheId() {
        var one = grant(10, 25);
        var other = grant(20, 30);
        assertFalse(idOwner.isReplaced(one) || idOwner.isReplaced(other));
        assertFalse(idOwner.isCertainOwner(one) || idOwner.isCertainOwner(other));
    }

    @Test
    void aRequestWithoutAResponseMayStillBeExecuted() {
        idOwner.onRequest();
        assertFalse(idOwner.isCertainOwner(grant(10, 20)));
    }
}
