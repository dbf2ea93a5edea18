/// Encodes questions about the object store and their answers, for nodes and their clients.
@NullMarked
package io.millrace.metadata.storage;

import org.jspecify.annotations.NullMarked;
