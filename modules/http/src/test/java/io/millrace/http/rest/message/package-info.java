/// Tests of `http.rest.message`.
@NullMarked
package io.millrace.http.rest.message;

import org.jspecify.annotations.NullMarked;
