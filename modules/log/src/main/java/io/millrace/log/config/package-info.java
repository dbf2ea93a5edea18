/// The settings of one log, as immutable values that any thread may read. Read [LogConfig] first.
@NullMarked
package io.millrace.log.config;

import org.jspecify.annotations.NullMarked;
