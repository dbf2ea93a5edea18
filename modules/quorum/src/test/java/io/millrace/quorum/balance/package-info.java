/// # quorum.balance: tests
@NullMarked
package io.millrace.quorum.balance;

import org.jspecify.annotations.NullMarked;
