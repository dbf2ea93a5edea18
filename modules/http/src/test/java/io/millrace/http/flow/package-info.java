/// # Tests of http.flow
@NullMarked
package io.millrace.http.flow;

import org.jspecify.annotations.NullMarked;
