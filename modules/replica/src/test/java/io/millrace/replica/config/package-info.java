/// # replica.config: tests
@NullMarked
package io.millrace.replica.config;

import org.jspecify.annotations.NullMarked;
