/// Tests of the questions about the object store.
@NullMarked
package io.millrace.metadata.storage;

import org.jspecify.annotations.NullMarked;
