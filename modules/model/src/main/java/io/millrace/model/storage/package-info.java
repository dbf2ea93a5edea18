/// What operators ask about the object store, and what nodes answer: for `millrace storage`, the REST API and the
/// console. Immutable values.
@NullMarked
package io.millrace.model.storage;

import org.jspecify.annotations.NullMarked;
