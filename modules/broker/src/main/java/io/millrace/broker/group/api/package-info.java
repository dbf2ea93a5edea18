/// # broker.group.api: the handlers of the requests about groups
///
/// A handler translates its request into a command, routes the command to the group's coordinator, and translates
/// the response. [OffsetCommitEntries] serves the handlers that commit offsets, and [GroupResponses] the handlers
/// for consumer groups and share groups.
///
/// - **Responsible for** the versions and error codes of these requests.
/// - **Not responsible for** the rules of groups (`coordinator.group`), or running the coordinator
///   (`broker.group`).
/// - **Used by** `ApiTable` and `OperationTable`.
/// - **Thread** the event loop of the request's connection.
///
/// Read [HeartbeatHandler] first.
@NullMarked
package io.millrace.broker.group.api;

import org.jspecify.annotations.NullMarked;
