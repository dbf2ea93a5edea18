/// Tests of `log.recovery`.
@NullMarked
package io.millrace.log.recovery;

import org.jspecify.annotations.NullMarked;
