/// The tests of this package.
@NullMarked
package io.millrace.broker.retention;

import org.jspecify.annotations.NullMarked;
