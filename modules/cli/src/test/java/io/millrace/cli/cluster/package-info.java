/// The tests of this package.
@NullMarked
package io.millrace.cli.cluster;

import org.jspecify.annotations.NullMarked;
