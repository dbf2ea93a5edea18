/// The tests of this package.
@NullMarked
package io.millrace.model.balance;

import org.jspecify.annotations.NullMarked;
