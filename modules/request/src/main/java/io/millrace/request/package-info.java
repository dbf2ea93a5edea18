/// # request: what the handlers of all requests share
///
/// The context of a request, its limits, and lookups of partitions, nodes and settings.
///
/// - **Responsible for** the interface of a handler ([ApiHandler]), rights ([Access]), memory ([RequestMemory]),
///   reads that have to wait for the disk ([ColdReads]); logins (`login`), quotas (`quota`), and running
///   coordinators on partitions (`coordinator`).
/// - **Not responsible for** what a request does: the handlers are in `broker` and `queue`.
/// - **Used by** `queue` and `broker`; built by `node`.
/// - **Thread** a request belongs to the event loop of its connection.
///
/// Read [ApiHandler] and [RequestContext] first.
@NullMarked
package io.millrace.request;

import org.jspecify.annotations.NullMarked;
