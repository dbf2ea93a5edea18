/// # model: values and interfaces that all modules share
///
/// Partition ids, offset ranges, clocks, and the results of asynchronous work: [Promise], and [Task] if it may
/// fail. Packages below this one, among others:
///
/// - `record`: Kafka's record batches
/// - `filter`: conditions on the headers of records
/// - `statemachine`: the interface of the coordinators and the controller
/// - `balance`: the moves that balance a cluster
/// - `access`: ACLs, and what they allow
/// - `retention`: what consumers keep from being deleted
/// - `metrics`: the interface for reporting metrics
/// - `system`: errors of the operating system
///
/// What it is for:
///
/// - **Responsible for** values and their rules.
/// - **Not responsible for** files, sockets, threads, or anything in another module. From kafka-clients it uses
///   only `Uuid` and `Errors`.
/// - **Used by** every module.
/// - **Thread** values are immutable; a [Promise] belongs to one event loop.
@NullMarked
package io.millrace.model;

import org.jspecify.annotations.NullMarked;
