/// Tests of reads from the object store.
@NullMarked
package io.millrace.tiering.read;

import org.jspecify.annotations.NullMarked;
