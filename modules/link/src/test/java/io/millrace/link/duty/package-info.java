/// Tests of `link.duty`.
@NullMarked
package io.millrace.link.duty;

import org.jspecify.annotations.NullMarked;
