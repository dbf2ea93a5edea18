package io.millrace.tiering.format;

import io.millrace.metadata.image.ObjectId;

/// Where a chunk is.
///
/// @param firstOffset the first offset that it covers
public record ChunkLocation(ObjectId object, long positionBytes, long firstOffset, Chunk chunk) {}
