/// The tests of this package.
@NullMarked
package io.millrace.cli.plan;

import org.jspecify.annotations.NullMarked;
