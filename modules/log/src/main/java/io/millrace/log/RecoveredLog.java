package io.millrace.log;

/// The result of `LogRecovery`.
///
/// @param components    the log's components; its last segment is ready for appends
/// @param startOffset   the log start offset
/// @param recoveryPoint everything before this offset is on the disk, with its indexes and derived state
/// @param durablePoint  everything before this offset was acknowledged as durable; not before `recoveryPoint`
public record RecoveredLog(LogComponents components, long startOffset, long recoveryPoint, long durablePoint) {}
