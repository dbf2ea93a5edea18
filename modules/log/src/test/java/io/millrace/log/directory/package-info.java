/// Tests of `log.directory`.
@NullMarked
package io.millrace.log.directory;

import org.jspecify.annotations.NullMarked;
