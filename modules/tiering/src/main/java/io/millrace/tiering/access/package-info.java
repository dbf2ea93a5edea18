/// What all parts of `tiering` share: the store, the keys of objects, the clock by which they age, and the check
/// that the store works and belongs to this cluster. Read [StoreAccess] first; there is one for each event loop.
@NullMarked
package io.millrace.tiering.access;

import org.jspecify.annotations.NullMarked;
