/// Tests of `client.deadletter`.
@NullMarked
package io.millrace.client.deadletter;

import org.jspecify.annotations.NullMarked;
