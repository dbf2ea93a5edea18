/// The tests of this package.
@NullMarked
package io.millrace.cli.user;

import org.jspecify.annotations.NullMarked;
