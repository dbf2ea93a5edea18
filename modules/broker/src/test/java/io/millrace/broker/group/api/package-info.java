/// # broker.group.api: tests
@NullMarked
package io.millrace.broker.group.api;

import org.jspecify.annotations.NullMarked;
