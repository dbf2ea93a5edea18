/// The tests of this package.
@NullMarked
package io.millrace.cli.logs;

import org.jspecify.annotations.NullMarked;
