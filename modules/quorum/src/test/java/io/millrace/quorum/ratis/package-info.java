/// The tests of this package.
@NullMarked
package io.millrace.quorum.ratis;

import org.jspecify.annotations.NullMarked;
