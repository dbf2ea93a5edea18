package io.millrace.model.activity;

import java.util.Map;

/// What a node knows of a client that may not have joined its group, or committed an offset.
///
/// @param seeksGroup   whether it has asked for the coordinator of the group in the query
/// @param firstOffsets the lowest offsets that it has fetched in the topics of the query, by topic and partition
public record ReaderReport(ClientIdentity identity, boolean seeksGroup, Map<String, Map<Integer, Long>> firstOffsets) {}
