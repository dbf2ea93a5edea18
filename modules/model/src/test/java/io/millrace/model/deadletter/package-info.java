/// Tests of `model.deadletter`.
@NullMarked
package io.millrace.model.deadletter;

import org.jspecify.annotations.NullMarked;
