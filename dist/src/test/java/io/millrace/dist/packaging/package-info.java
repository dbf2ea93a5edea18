/// Tests of the packages that need no tools.
@NullMarked
package io.millrace.dist.packaging;

import org.jspecify.annotations.NullMarked;
