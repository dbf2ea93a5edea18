/// The commands `millrace txn ...`: inspect transactions, and end those that block `read_committed` consumers.
@NullMarked
package io.millrace.cli.txn;

import org.jspecify.annotations.NullMarked;
