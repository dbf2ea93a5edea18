/// Tests of `http.rest.security`.
@NullMarked
package io.millrace.http.rest.security;

import org.jspecify.annotations.NullMarked;
