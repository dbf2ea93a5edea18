/// The tests of this package.
@NullMarked
package io.millrace.broker.request;

import org.jspecify.annotations.NullMarked;
