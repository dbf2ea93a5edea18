/// # broker.operation: how a node runs a private operation
///
/// An [io.millrace.broker.operation.OperationRow] joins the declaration of an operation with its permission, its
/// audit rule and its handler. [io.millrace.broker.operation.Dispatch] finds the row of a request, and then
/// decodes, checks and answers it.
///
/// - **Responsible for** the order of these steps, and the refusal of malformed requests.
/// - **Not responsible for** any single operation: the rows are in `OperationTable`.
/// - **Used by** `ApiTable`, `OperationTable` and `KafkaFrameHandler`.
/// - **Thread** the event loop of the request's connection.
@NullMarked
package io.millrace.broker.operation;

import org.jspecify.annotations.NullMarked;
