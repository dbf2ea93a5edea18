/// # replica.fetch: tests
@NullMarked
package io.millrace.replica.fetch;

import org.jspecify.annotations.NullMarked;
