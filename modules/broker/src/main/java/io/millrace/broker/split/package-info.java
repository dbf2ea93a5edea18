/// Where producers put keys, and their side of a growth in key order (decision 0096). Groups and queues wait for
/// the splits that are sealed here. Everything runs on event loops; `SplitRuntime` is the way in.
///
/// - **Keys.** `CheckedProduce`, to read first, shows batches to a `KeySample`, which recognises the partitioner
///   by the topic's `KeyLayout`. `KeySamples` and `ConflictGauges` report that.
/// - **Clients.** After the `Announcement` of a growth, `TopicUsers` makes them refresh their metadata, in the way
///   that their `ClientLibrary` needs.
/// - **Splits.** `GrowingTopics` runs a `SplitLeader` for each parent. `DelayedKeys` and `LateDeliveries` look
///   after the records that reach a parent when they are due.
@NullMarked
package io.millrace.broker.split;

import org.jspecify.annotations.NullMarked;
