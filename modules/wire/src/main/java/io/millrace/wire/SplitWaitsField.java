package io.millrace.wire;

import io.millrace.model.activity.SplitWaitReport;
import io.millrace.request.coordinator.KafkaFieldReader;
import io.millrace.request.coordinator.KafkaFieldWriter;
import java.util.List;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.utils.Utils;

/// The waits of a group at splits, as a tagged field of its entry in DescribeGroups. The request asks for it with
/// the same tag.
public final class SplitWaitsField {

    private static final List<SplitWaitReport.State> STATES = List.of(SplitWaitReport.State.values());

    private SplitWaitsField() {}

    public static void add(List<SplitWaitReport> reports, Message group) {
        var out = new KafkaFieldWriter();
        out.array(
                reports,
                report -> out.int8(STATES.indexOf(report.state()))
                        .compactString(report.topic())
                        .array(report.partitions(), out::varint));
        PrivateTag.SPLIT_WAITS.add(Utils.toArray(out.toBuffer()), group);
    }

    /// Empty from a node of an older release.
    public static List<SplitWaitReport> read(Message group) {
        return PrivateTag.SPLIT_WAITS
                .find(group)
                .map(KafkaFieldReader::new)
                .map(in -> in.array(
                        () -> new SplitWaitReport(STATES.get(in.int8()), in.string(true), in.array(in::varint))))
                .orElse(List.of());
    }
}
