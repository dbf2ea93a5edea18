/// The tests of this package.
@NullMarked
package io.millrace.wire.library;

import org.jspecify.annotations.NullMarked;
