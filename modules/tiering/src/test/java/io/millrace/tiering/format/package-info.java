/// Tests of the formats in the object store.
@NullMarked
package io.millrace.tiering.format;

import org.jspecify.annotations.NullMarked;
