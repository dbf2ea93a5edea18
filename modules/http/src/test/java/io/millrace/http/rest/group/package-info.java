/// Tests of `http.rest.group`.
@NullMarked
package io.millrace.http.rest.group;

import org.jspecify.annotations.NullMarked;
