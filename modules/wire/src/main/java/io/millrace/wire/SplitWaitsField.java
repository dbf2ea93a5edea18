package io.millrace.wire;

import io.millrace.model.activity.SplitWaitReport;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Message;

/// The waits of a group at splits, as a tagged field of its entry in DescribeGroups. The request asks for it with
/// the same tag.
public final class SplitWaitsField {

    private SplitWaitsField() {}

    /// A line for each report, such as `WAITING orders 2,3`.
    public static void add(List<SplitWaitReport> reports, Message group) {
        var text = reports.stream()
                .map(report -> "%s %s %s"
                        .formatted(
                                report.state(),
                                report.topic(),
                                report.partitions().stream()
                                        .map(String::valueOf)
                                        .collect(Collectors.joining(","))))
                .collect(Collectors.joining("\n"));
        PrivateTag.SPLIT_WAITS.add(text.getBytes(StandardCharsets.UTF_8), group);
    }

    /// Empty from a node of an older release, and without the states of a newer release.
    public static List<SplitWaitReport> read(Message group) {
        var reports = new ArrayList<SplitWaitReport>();
        for (var line :
                PrivateTag.SPLIT_WAITS.findText(group).orElse("").lines().toList()) {
            var words = line.split(" ", 3);
            for (var state : SplitWaitReport.State.values())
                if (state.name().equals(words[0]))
                    reports.add(new SplitWaitReport(
                            state,
                            words[1],
                            Stream.of(words[2].split(",", -1))
                                    .map(Integer::valueOf)
                                    .toList()));
        }
        return reports;
    }
}
