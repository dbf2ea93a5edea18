/// Reads what partitions have in the store, through bounded caches of manifests in memory and of chunks on the
/// disk. Each event loop has its own. Read [StoreReader] first.
@NullMarked
package io.millrace.tiering.read;

import org.jspecify.annotations.NullMarked;
