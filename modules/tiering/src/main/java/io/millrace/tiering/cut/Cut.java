package io.millrace.tiering.cut;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// What one backup has found while commits were held back.
///
/// @param wallMs     before anything was asked
/// @param groups     the offsets of the groups of [CutSample#committers], as far as they could be read
/// @param unfinished the ids of the producers whose commits lacked markers
/// @param isComplete whether all leaders and coordinators have answered, and the hold has lasted
public record Cut(
        long wallMs,
        CutSample sample,
        Map<String, List<CommitSet.Offset>> groups,
        Set<Long> unfinished,
        boolean isComplete) {}
