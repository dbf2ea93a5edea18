/// # replica.read: tests
@NullMarked
package io.millrace.replica.read;

import org.jspecify.annotations.NullMarked;
