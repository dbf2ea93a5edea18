/// The tests of this package.
@NullMarked
package io.millrace.cli.txn;

import org.jspecify.annotations.NullMarked;
