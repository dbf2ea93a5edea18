/// Tests of `log.quarantine`.
@NullMarked
package io.millrace.log.quarantine;

import org.jspecify.annotations.NullMarked;
