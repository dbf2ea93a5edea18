/// # config.startup: tests
@NullMarked
package io.millrace.config.startup;

import org.jspecify.annotations.NullMarked;
