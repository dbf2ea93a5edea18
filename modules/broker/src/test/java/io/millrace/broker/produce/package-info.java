/// The tests of this package.
@NullMarked
package io.millrace.broker.produce;

import org.jspecify.annotations.NullMarked;
