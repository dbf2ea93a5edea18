/// # broker.txn: transactions and producer ids
///
/// One handler per transaction API, and the host of the transaction coordinator ([TransactionCoordinator]) with
/// its records in `__transaction_state`. The rules of transactions are in `io.millrace.coordinator.txn`, not here.
///
/// - **Requests** the handlers translate a request into a transaction command and route it with
///   [TxnCommandRouter], or with [ProducerIdOnDemand] if it may need a new producer id. [TxnErrorMapping] adapts
///   error codes to old clients.
/// - **Records** [TxnRecordCodec] writes them as Kafka does.
/// - **Markers** [TxnMarkerSender] and [WriteTxnMarkersMessages] send them to the partition leaders, which handle
///   them in [WriteTxnMarkersHandler].
/// - **Other brokers** [io.millrace.request.coordinator.BrokerClients] connects to them;
///   [RemoteTxnCoordinatorClient] asks a transaction's coordinator whether a partition belongs to the transaction.
///
/// Read [TransactionCoordinator] first, then any handler.
@NullMarked
package io.millrace.broker.txn;

import org.jspecify.annotations.NullMarked;
