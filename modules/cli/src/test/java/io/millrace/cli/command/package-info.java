/// The tests of this package.
@NullMarked
package io.millrace.cli.command;

import org.jspecify.annotations.NullMarked;
