/// # replica.waiting: tests
@NullMarked
package io.millrace.replica.waiting;

import org.jspecify.annotations.NullMarked;
