package io.millrace.broker.operation;

import io.millrace.wire.operation.PrivateOperation;
import org.apache.kafka.common.protocol.ApiMessage;

/// Everything that a node needs to run a private operation. No part has a default.
///
/// @param operation the declaration, which the senders use too; it describes the type parameters
public record OperationRow<Q, A, M extends ApiMessage, R extends ApiMessage>(
        PrivateOperation<Q, A, M, R> operation,
        Permission<Q> permission,
        Audit<Q> audit,
        OperationHandler<Q, A> handler) {}
