/// Tests of `http.rest.topic`.
@NullMarked
package io.millrace.http.rest.topic;

import org.jspecify.annotations.NullMarked;
