/// Tests of `client.share`.
@NullMarked
package io.millrace.client.share;

import org.jspecify.annotations.NullMarked;
