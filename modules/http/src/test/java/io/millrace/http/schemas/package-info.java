/// # Tests of http.schemas
@NullMarked
package io.millrace.http.schemas;

import org.jspecify.annotations.NullMarked;
