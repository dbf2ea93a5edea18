/// # replica.append: tests
@NullMarked
package io.millrace.replica.append;

import org.jspecify.annotations.NullMarked;
