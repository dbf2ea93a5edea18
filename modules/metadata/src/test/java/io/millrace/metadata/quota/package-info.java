/// The tests of this package.
@NullMarked
package io.millrace.metadata.quota;

import org.jspecify.annotations.NullMarked;
