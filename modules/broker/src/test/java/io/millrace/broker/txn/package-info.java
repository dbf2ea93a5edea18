/// The tests of this package.
@NullMarked
package io.millrace.broker.txn;

import org.jspecify.annotations.NullMarked;
