/// Compacts the objects of a partition in the store, by the rules of local compaction. Runs on the event loop of
/// the partition's leader; file threads look at the records. Read [StoreCompaction] first.
@NullMarked
package io.millrace.tiering.compaction;

import org.jspecify.annotations.NullMarked;
