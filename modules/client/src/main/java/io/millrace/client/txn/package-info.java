/// Asks coordinators for their transactions and leaders for their producers, finds hanging transactions, and ends
/// transactions. Used by `millrace txn`, `millrace why` and the REST API.
///
/// Calls block. Read [Transaction] first, then [TransactionList] and [ActiveProducer].
@NullMarked
package io.millrace.client.txn;

import org.jspecify.annotations.NullMarked;
