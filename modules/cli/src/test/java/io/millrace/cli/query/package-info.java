/// The tests of this package.
@NullMarked
package io.millrace.cli.query;

import org.jspecify.annotations.NullMarked;
