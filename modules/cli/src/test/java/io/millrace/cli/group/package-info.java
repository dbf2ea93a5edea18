/// The tests of this package.
@NullMarked
package io.millrace.cli.group;

import org.jspecify.annotations.NullMarked;
