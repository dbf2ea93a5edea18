/// Tests of `http.rest.deadletter`.
@NullMarked
package io.millrace.http.rest.deadletter;

import org.jspecify.annotations.NullMarked;
