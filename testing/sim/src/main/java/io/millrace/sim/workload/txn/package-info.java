/// # sim.workload.txn: simulated transactions
///
/// Producers that transfer money in transactions, and the checks of their results. One thread runs the whole
/// simulation.
///
/// Read [BankWorkload] first, then [TxnProducer].
@NullMarked
package io.millrace.sim.workload.txn;

import org.jspecify.annotations.NullMarked;
