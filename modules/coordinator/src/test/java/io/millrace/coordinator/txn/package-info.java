/// Tests of the transaction coordinator: examples, and random sequences.
@NullMarked
package io.millrace.coordinator.txn;

import org.jspecify.annotations.NullMarked;
