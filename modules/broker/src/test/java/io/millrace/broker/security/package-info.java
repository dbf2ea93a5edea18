/// The tests of this package.
@NullMarked
package io.millrace.broker.security;

import org.jspecify.annotations.NullMarked;
