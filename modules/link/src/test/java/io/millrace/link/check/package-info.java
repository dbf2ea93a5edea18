/// Tests of the parts of `link check` that need no cluster.
@NullMarked
package io.millrace.link.check;

import org.jspecify.annotations.NullMarked;
