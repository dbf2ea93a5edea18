package io.millrace.broker.txn;

import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import org.apache.kafka.common.protocol.Errors;

/// Maps coordinator errors to codes that the transaction APIs may return and the client's version understands.
final class TxnErrorMapping {

    private TxnErrorMapping() {}

    /// Returns the code as a number and counts it in the error metrics.
    ///
    /// @param firstVersionWithFenced the first version of the API whose clients understand `PRODUCER_FENCED`
    static short toClientCode(RequestContext context, Errors code, int firstVersionWithFenced) {
        boolean isUnknownToClient = code == Errors.PRODUCER_FENCED && context.version() < firstVersionWithFenced;
        if (isUnknownToClient)
            return context.countError(Errors.INVALID_PRODUCER_EPOCH).code();
        // This code refers to the partition to be added, not to the coordinator's own partition, so it is not
        // mapped.
        if (code == Errors.UNKNOWN_TOPIC_OR_PARTITION)
            return context.countError(code).code();
        return GroupErrorMapping.toClientCode(context, code);
    }
}
