/// The tests of this package.
@NullMarked
package io.millrace.cli.config;

import org.jspecify.annotations.NullMarked;
