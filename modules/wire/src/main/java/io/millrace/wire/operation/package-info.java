/// # wire.operation: the operations that Millrace adds to Kafka's protocol
///
/// A [io.millrace.wire.operation.PrivateOperation] declares how one operation travels in a Kafka request. This
/// package has the declarations that need only the types of `model`. The other declarations are in
/// `client.operation` or, if only nodes send them, beside their senders.
///
/// - **Responsible for** the bytes of requests, answers and refusals.
/// - **Not responsible for** permissions, the audit log and handlers: see `OperationTable` in `broker`.
/// - **Used by** the senders of an operation, and by the node that answers it.
/// - **Thread** everything is immutable.
@NullMarked
package io.millrace.wire.operation;

import org.jspecify.annotations.NullMarked;
