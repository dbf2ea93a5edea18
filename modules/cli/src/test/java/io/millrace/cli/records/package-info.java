/// The tests of this package.
@NullMarked
package io.millrace.cli.records;

import org.jspecify.annotations.NullMarked;
