/// Tests of restores from the object store.
@NullMarked
package io.millrace.tiering.restore;

import org.jspecify.annotations.NullMarked;
