/// Tests of `http.rest.route`.
@NullMarked
package io.millrace.http.rest.route;

import org.jspecify.annotations.NullMarked;
