package io.millrace.model.storage;

import io.millrace.model.PartitionId;

/// How far the leader of a partition is with a flush.
///
/// @param targetOffset the records before it are to be uploaded; never beyond the end of the log
/// @param firstOffset  records before it are deleted
/// @param problem      why the upload cannot reach the target now; empty if it can
public record UploadProgress(PartitionId partition, long targetOffset, long firstOffset, String problem) {}
