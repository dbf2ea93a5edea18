/// The tests of this package.
@NullMarked
package io.millrace.broker.share;

import org.jspecify.annotations.NullMarked;
