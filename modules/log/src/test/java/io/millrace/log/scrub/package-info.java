/// Tests of `log.scrub`.
@NullMarked
package io.millrace.log.scrub;

import org.jspecify.annotations.NullMarked;
