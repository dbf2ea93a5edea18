/// The tests of this package.
@NullMarked
package io.millrace.broker.fetch;

import org.jspecify.annotations.NullMarked;
