package io.millrace.tiering.cut;

import java.util.List;

/// A node decides no commits for now.
///
/// @param coordinators the partitions of `__transaction_state` that it answers for
/// @param unfinished   the ids of the producers whose commits still lack markers
public record HeldCommits(List<Integer> coordinators, List<Long> unfinished) {

    public static final HeldCommits NONE = new HeldCommits(List.of(), List.of());
}
