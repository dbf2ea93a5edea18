/// The tests of this package.
@NullMarked
package io.millrace.request.coordinator;

import org.jspecify.annotations.NullMarked;
