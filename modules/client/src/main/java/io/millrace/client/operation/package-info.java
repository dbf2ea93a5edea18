/// # client.operation: the private operations whose codecs are in `metadata`
///
/// Each class is a [io.millrace.wire.operation.PrivateOperation]. The classes are here because `wire` cannot use
/// `metadata`, and both the command line and the node can use `client`.
///
/// - **Responsible for** the bytes of requests, answers and refusals.
/// - **Not responsible for** sending them, permissions, the audit log and handlers.
/// - **Used by** the other packages of `client`, by `tiering`, and by `OperationTable` in `broker`.
/// - **Thread** everything is immutable.
@NullMarked
package io.millrace.client.operation;

import org.jspecify.annotations.NullMarked;
