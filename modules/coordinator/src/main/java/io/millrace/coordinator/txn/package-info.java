/// # coordinator.txn: transaction coordinator
///
/// Decides which producer may write under a transactional id, which partitions belong to its open transaction,
/// and how that transaction ends. The outcome is final once its record is committed; markers then carry it to
/// every partition.
///
/// - **Responsible for** producer epochs, fencing, transaction timeouts and retried requests. Clients see the
///   behaviour of Kafka's transaction versions 1 and 2 (KIP-98, KIP-360, KIP-890).
/// - **Not responsible for** where partitions are or whether they exist, writing markers, allocating producer
///   ids.
/// - **Used by** a state machine host, one command at a time; `broker` creates the commands, interprets the
///   responses and runs the background tasks.
/// - **Thread** that of its host; nothing is shared.
///
/// Read [TxnStateMachine] first, then [TransactionMetadata] and [ProducerIdentity]. The rules have a file for
/// each kind of command:
///
/// - requests: [InitProducerIdRules], [AddPartitionsRules], [EndTxnRules], [ListTransactionsRules]
/// - timers and failover: [TransactionalIdExpirationRules], [TxnLoadRules]
/// - shared by all of them: [TxnDecisions]
@NullMarked
package io.millrace.coordinator.txn;

import org.jspecify.annotations.NullMarked;
