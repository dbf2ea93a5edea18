/// Tests of `log.read`.
@NullMarked
package io.millrace.log.read;

import org.jspecify.annotations.NullMarked;
