/// The formats of a partition's objects, and their types in memory. Immutable values and codecs, for any thread.
///
/// A [Manifest] lists [RemoteObject]s, most of them through [Page]s. An object is a sequence of [Chunk]s, which
/// are downloaded and verified one by one. Whatever names an object also has its checksum, from the metadata image
/// down to each chunk, so nothing that the store returns is used unchecked. Read [Manifest] first.
@NullMarked
package io.millrace.tiering.format;

import org.jspecify.annotations.NullMarked;
