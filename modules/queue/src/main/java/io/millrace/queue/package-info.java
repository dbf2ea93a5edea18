/// # queue: what makes a topic a queue
///
/// The runtime of share groups, delayed records and deletion after consumption: state, timers and writers on the
/// event loops of partitions.
///
/// - **Responsible for** delivering records to share groups (`api`, `delivery`), storing how far the groups are
///   and copying dead letters (`sharestate`), writing delayed records when they are due (`delay`), and deleting
///   what all groups have consumed (`retention`).
/// - **Not responsible for** the decisions, which are state machines in `coordinator`, or for the members of
///   groups.
/// - **Used by** `broker`, which registers the handlers; built by `node`.
/// - **Thread** the state for a partition belongs to the event loop of the partition.
///
/// Read [io.millrace.queue.delivery.PartitionDelivery] first.
///
/// ## Delaying a record
///
/// Delays and views take part in appends as `PartitionExtension`s (`DelayedAppends`, `PartitionViews`), so
/// `Partition` knows neither feature.
///
/// 1. With `delivery.delay=on`, `DelayedRecordSelection` takes the records that are due later out of a batch.
/// 2. `DelayedAppends` sends them to the leader of a partition of `__delayed_records`, which commits them. Then it
///    appends the rest of the batch. Later batches of the producer wait.
/// 3. `DelayQueue` follows the committed log of its partition of `__delayed_records`. When records are due, it
///    first commits which of them are in the next batch, and then writes that batch to the topic, as an idempotent
///    producer with up to five batches in flight. So the next leader can repeat them (docs/decisions/0035).
///
/// ## Consuming in a share group
///
/// 1. `ShareFetchHandler` finds the share session of the member, and `WaitingShareFetch` asks the event loops of
///    its partitions, one after the other, until the member has enough.
/// 2. `PartitionDelivery` delivers one partition to one group. It reads the headers of the batches from the first
///    available record on. `Acquisition` decides which records the member gets, and `InFlightRecords` keeps who
///    has them until when. `VisibleRecords` first selects the records of a view, and unwraps dead letters that
///    were sent back to the group. With order by key, priorities or times to live, `Lookahead` reads the backlog,
///    and `OrderedRecords` chooses. The bytes are sent from the file. Meanwhile a file thread loads what comes
///    next (`SliceReader`), because the member's client waits for each response.
/// 3. An acknowledgement changes `InFlightRecords`, and is confirmed when the share coordinator has stored the
///    change, in `__share_group_state`. All changes of one iteration of the loop are in one write.
///
/// A worker that uses HTTP has no session. `ShareClient` fetches for it under a random lease, which any node can
/// name to acknowledge (docs/decisions/0049).
///
/// The next leader reads the state, honours the stored locks (`InheritedLocks`), and delivers what is not finished
/// (docs/decisions/0046).
///
/// ## Stored state and dead letters
///
/// The share coordinator stores how far share groups are in each partition. The partition's leader reads and
/// writes that state with `ShareStateStore`, wherever the coordinator is. The records of `__share_group_state`
/// depend on each other, so the topic is not compacted: the coordinator replaces old records by snapshots and
/// deletes them (`LogPruningRules`). Records that a group cannot process are copied to its dead-letter topic
/// (`DeadLetters`), and only then archived. Before that, the metadata gets their source (`Provenance`).
/// `EffectiveRights` derives from it who may read them (docs/decisions/0040). A redrive to one group writes
/// control records that only this group gets (`AddressedRecords`, docs/decisions/0047).
///
/// **Consumed records.** For topics with `retention.consumers`, the leaders of partitions ask the group
/// coordinators how far the groups are, and delete what all of them have consumed (`ConsumerRetention`).
/// Coordinators answer only with committed offsets.
@NullMarked
package io.millrace.queue;

import org.jspecify.annotations.NullMarked;
