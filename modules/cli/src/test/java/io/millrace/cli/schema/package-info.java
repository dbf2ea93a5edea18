/// The tests of this package.
@NullMarked
package io.millrace.cli.schema;

import org.jspecify.annotations.NullMarked;
