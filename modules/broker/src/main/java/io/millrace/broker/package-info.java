/// # broker: the Kafka API
///
/// Handles Kafka requests, with one handler per API, all registered in [ApiTable]. A handler translates
/// kafka-clients' generated request class into calls on partitions, coordinators and the metadata log, and the
/// outcome into the generated response class with Kafka's own error codes.
/// [io.millrace.request.RequestMemory] bounds the heap that requests take. Work that may block on the disk
/// runs on a file thread ([io.millrace.request.FileTaskRunner]).
///
/// - **Responsible for** the semantics of every API, fetch sessions, finding the coordinator of a group or
///   transactional id, Kafka's record formats in the coordinators' topics.
/// - **Not responsible for** sockets, files, HTTP, Ratis.
/// - **Used by** `net`, through [KafkaFrameHandler]; built by `node`.
/// - **Thread** a request is handled on its connection's event loop. Work on partitions of another loop takes one
///   message there and one back.
///
/// Packages: `produce`, `fetch`, `push`, `group`, `txn`, `admin`, `security`, `access` (the rights that requests
/// need), `audit`, `operation` (runs the private operations of [OperationTable]). What all handlers share is in
/// the module `request`; share groups and delayed records are in `queue`.
///
/// Read [ApiTable] first, then [KafkaFrameHandler], then any handler;
/// [io.millrace.request.coordinator.CoordinatorRuntime] for groups and transactions.
///
/// ## Produce
///
/// 1. The event loop of the connection reads a frame. `KafkaFrameHandler` finds the API in `ApiTable` and calls
///    `ProduceHandler`.
/// 2. Batches for partitions of other event loops go there in one message per loop (`Shards`).
/// 3. `BatchValidator` checks the header and every record. If that takes long, a file thread does it, and later
///    batches for the partition wait, so that the order is kept (`ValidationQueue`). Followers do not check again.
///    With `schema.validation`, a virtual thread also compares the records with their schemas (`SchemaChecks`).
/// 4. `Partition` checks leader epoch and producer sequence, assigns offsets, and appends to `Log`. The append is
///    written at the end of the loop's iteration and handed to `GroupCommit`.
/// 5. A commit makes everything durable that was written meanwhile: small appends in the write-ahead log of the
///    directory, large appends in their segments, which are synced at the same time. A loop under light load
///    starts a small commit itself, and the kernel wakes it at the end. Other commits run on the commit thread
///    (`CommitScheduler`).
/// 6. At the same time, `ShardPusher` sends the batch to the followers that have caught up, durable or not; the
///    others fetch it (docs/decisions/0055). `FollowerState` verifies and appends it, the follower's own group
///    commit makes it durable, and a one-way message reports the durable offset to the leader. So the syncs of
///    leader and followers overlap.
/// 7. `LeaderState` takes the minimum of the durable offsets of the maximal ISR: the ISR, and replicas whose
///    addition or removal is not committed yet (KIP-497). When this high watermark passes the batch, the response
///    is sent, after the responses to earlier requests of the connection.
///
/// A retried batch waits for the end offset of its original, so it is not acknowledged before the original is
/// committed. A batch out of sequence is refused only after the controller has confirmed that this node still
/// leads the partition (`LeadershipCheck`): a new leader may have the batches in between. Expected refusals are
/// values (`AppendResult.Refused`). A disk error is an exception, and takes the partition offline.
///
/// ## Fetch
///
/// 1. `FetchHandler` resolves the fetch session. `WaitingFetch` reads each partition up to the high watermark. The
///    result is a position in a file, and `sendfile` sends the bytes. Below 32 KiB, and with TLS, they are copied
///    into the write of the response.
/// 2. If the data may not be in the page cache, a file thread first finds and loads it (`ColdLookup`).
/// 3. With enough bytes or an error, the response is sent. Otherwise the fetch waits for a change in its
///    partitions, or for its timeout.
///
/// A consumer gets the error that its offset is beyond the end, or that records it has read are lost, only after
/// the controller has confirmed that this node still leads the partition (`LeadershipCheck`).
///
/// Followers read up to the end of the log. The leader first compares their last epoch with its own history, so
/// that they truncate what it does not have (KIP-101, KIP-279, KIP-320). A follower whose next records are deleted
/// starts at the leader's first segment, and gets the state of the producers there with the response
/// (`ProducerSnapshotField`). A consumer that names its rack may be sent to an in-sync follower there (KIP-392),
/// which serves what it knows to be committed.
///
/// A fetch from a view reads the partition of its source, and `FilteredRead` selects the records that match. While
/// a view is being read, the leader selects the matching records of new batches when it checks them
/// (`RecentSelections`).
///
/// ## Joining a group
///
/// 1. `JoinGroupHandler` sends a command to the loop of the group's `__consumer_offsets` partition
///    (`GroupCommandRouter`).
/// 2. `StateMachineHost` lets `GroupStateMachine` decide. The resulting records are applied and appended.
/// 3. The response is sent when the rebalance is complete and the records that it depends on are committed.
///
/// If the node fails, the next leader of the partition replays the log. Members get `NOT_COORDINATOR` and find it.
///
/// A heartbeat of a streams group takes the same way. `coordinator.topology` derives tasks and internal topics
/// from the topology, and assigns the tasks; the handler creates missing topics (docs/decisions/0061).
///
/// ## Transactions
///
/// 1. `InitProducerId` goes to the leader of the transactional id's `__transaction_state` partition, which runs
///    `TxnStateMachine`.
/// 2. Before a partition leader appends the first batch of a transaction, it verifies with the transaction
///    coordinator that the transaction includes the partition (`PartitionTransactions`). Meanwhile the producer's
///    batches wait in order, and other producers are not delayed. If the end marker arrives first, the result of
///    the verification is void.
/// 3. `EndTxn` decides the outcome with one record. `TxnMarkerSender` then asks the leader of each partition to
///    write a marker, and retries until the marker is there. The response is sent when all markers are written, or
///    after one second. After a failover the next coordinator sends all markers again. A transaction that is open
///    for too long is aborted.
/// 4. A marker is a batch: followers replicate it, and each replica derives from it the last stable offset and the
///    aborted transactions.
///
/// Committed offsets take part in the same way: `GroupStateMachine` keeps them pending until the marker arrives in
/// the group's `__consumer_offsets` partition.
///
/// ## Splits
///
/// A topic that grows in key order gets a `Split` for each old partition. Its leader records the offset after
/// which it has no keys of the new partitions (`broker.split`, docs/decisions/0096). Consumer groups (`SplitGate`)
/// and ordered queues (`SplitWait`) begin a new partition when they have passed that offset. Until then, a
/// consumer that has the partition gets no records from it (`broker.pause`).
///
/// ## Order of requests
///
/// - Consecutive produce requests of a connection overlap, and so do consecutive offset commits. Any other request
///   of a client waits for the requests before it (`RequestOrder`). Between nodes all requests overlap. Responses
///   are sent in order.
@NullMarked
package io.millrace.broker;

import org.jspecify.annotations.NullMarked;
