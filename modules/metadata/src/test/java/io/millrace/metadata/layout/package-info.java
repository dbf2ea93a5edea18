/// The tests of this package.
@NullMarked
package io.millrace.metadata.layout;

import org.jspecify.annotations.NullMarked;
