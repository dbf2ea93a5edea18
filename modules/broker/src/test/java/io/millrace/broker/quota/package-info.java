/// The tests of this package.
@NullMarked
package io.millrace.broker.quota;

import org.jspecify.annotations.NullMarked;
