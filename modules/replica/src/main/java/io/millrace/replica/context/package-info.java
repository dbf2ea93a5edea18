/// # replica.context: what the shards of a node share
///
/// - **Responsible for** the dependencies that a node gives to its shards, including the way to the controller and
///   to other nodes.
/// - **Not responsible for** any state of a partition.
/// - **Used by** `replica` and the modules above it; `node` creates the context.
/// - **Thread** any thread, except for [LatestTopicConfig], which belongs to a shard's loop.
///
/// Read [ShardContext] first, then [Peers].
@NullMarked
package io.millrace.replica.context;

import org.jspecify.annotations.NullMarked;
