/// Which cluster file has declared an object: the values that `apply` sends and the metadata stores. All are
/// immutable. Read [Ownership] first.
@NullMarked
package io.millrace.model.owner;

import org.jspecify.annotations.NullMarked;
