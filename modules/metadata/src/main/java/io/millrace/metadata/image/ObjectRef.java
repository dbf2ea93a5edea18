package io.millrace.metadata.image;

/// An object that is read whole, and what verifies it.
///
/// @param crc the CRC-32C of all its bytes
public record ObjectRef(ObjectId id, int sizeBytes, int crc) {}
