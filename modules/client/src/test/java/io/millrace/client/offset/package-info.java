/// Tests of `client.offset`.
@NullMarked
package io.millrace.client.offset;

import org.jspecify.annotations.NullMarked;
