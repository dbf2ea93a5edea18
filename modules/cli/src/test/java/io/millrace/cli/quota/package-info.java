/// The tests of this package.
@NullMarked
package io.millrace.cli.quota;

import org.jspecify.annotations.NullMarked;
