package io.millrace.model.retention;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/// Records that are kept because a group of `retention.consumers` has not consumed them.
///
/// @param group the slowest of these groups
/// @param count the number of offsets from the first record that it has yet to consume to the high watermark
public record HeldRecords(String group, long count) {

    /// Adds up the records of several partitions. There is one result for each group, those that keep most first.
    public static List<HeldRecords> sumByGroup(Collection<HeldRecords> partitions) {
        var counts = new TreeMap<String, Long>();
        for (var held : partitions) counts.merge(held.group(), held.count(), Long::sum);
        return counts.entrySet().stream()
                .map(group -> new HeldRecords(group.getKey(), group.getValue()))
                .sorted(Comparator.comparingLong(HeldRecords::count).reversed())
                .toList();
    }
}
