/// Tests of `logdir`.
@NullMarked
package io.millrace.logdir;

import org.jspecify.annotations.NullMarked;
