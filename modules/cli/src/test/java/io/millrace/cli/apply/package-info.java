/// Tests of the file that `apply` reads.
@NullMarked
package io.millrace.cli.apply;

import org.jspecify.annotations.NullMarked;
