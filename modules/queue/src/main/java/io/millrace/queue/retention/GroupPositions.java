package io.millrace.queue.retention;

import io.millrace.model.retention.GroupPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// What group coordinators have answered to a list of queries. More answers can be added.
///
/// @param coordinators those that have answered, by partition of `__consumer_offsets`
/// @param slowest      for each query the slowest group in each partition. It has no partitions if these
///                     coordinators know no such group
public record GroupPositions(Set<Integer> coordinators, List<Map<Integer, GroupPosition>> slowest) {

    /// No answer yet.
    static GroupPositions none(int queries) {
        var slowest = new ArrayList<Map<Integer, GroupPosition>>();
        for (int i = 0; i < queries; i++) slowest.add(new TreeMap<>());
        return new GroupPositions(new TreeSet<>(), slowest);
    }

    void add(int query, int partition, GroupPosition position) {
        slowest.get(query).merge(partition, position, GroupPosition::slowerOf);
    }

    /// Adds the answer of other coordinators to the same queries.
    void add(GroupPositions others) {
        if (others.slowest.size() != slowest.size())
            throw new IllegalArgumentException(
                    "%d answers to %d queries".formatted(others.slowest.size(), slowest.size()));
        coordinators.addAll(others.coordinators);
        for (int i = 0; i < slowest.size(); i++) {
            int query = i;
            others.slowest.get(i).forEach((partition, position) -> add(query, partition, position));
        }
    }
}
