/// The tests of this package.
@NullMarked
package io.millrace.broker.admin;

import org.jspecify.annotations.NullMarked;
