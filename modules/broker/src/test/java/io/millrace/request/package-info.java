/// The tests of this package.
@NullMarked
package io.millrace.request;

import org.jspecify.annotations.NullMarked;
