package io.millrace.cli.cluster;

import io.millrace.client.RequestSender;
import io.millrace.client.cluster.ClusterState;
import io.millrace.client.cluster.ToleranceText;
import io.millrace.json.Json;
import io.millrace.model.tolerance.Risk;
import io.millrace.model.tolerance.ToleranceReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the cluster would survive, as `status`, `cluster describe` and `cluster wait` print it.
///
/// @param report null if it is unknown
public record ToleranceOutput(@Nullable ToleranceReport report) {

    static final ToleranceOutput UNKNOWN = new ToleranceOutput(null);

    static ToleranceOutput ask(RequestSender kafka) throws InterruptedException {
        return new ToleranceOutput(ClusterState.describeTolerance(kafka).orElse(null));
    }

    List<String> toLines() {
        if (report == null) return List.of("survives    unknown");
        var lines = new ArrayList<>(List.of("survives    " + ToleranceText.summary(report)));
        for (var risk : report.risks()) {
            lines.add("risk        " + ToleranceText.detail(risk));
            lines.add("              " + ToleranceText.next(risk));
        }
        return lines;
    }

    /// The end of a sentence which says that the cluster is ready; empty if there is no risk.
    String toCaveat() {
        if (report == null) return "; unknown which losses the cluster would survive";
        if (report.risks().isEmpty()) return "";
        boolean isCertain = report.risks().stream().noneMatch(risk -> risk.reason() == Risk.Reason.UNKNOWN_RACK);
        boolean losesRecords =
                report.risks().stream().anyMatch(risk -> risk.reason() == Risk.Reason.NO_COMPLETE_REPLICA);
        return ", but %s %s stop writes%s; see: millrace cluster describe"
                .formatted(
                        ToleranceText.loss(report.criticalNodes(), report.criticalRacks()),
                        isCertain ? "would" : "may",
                        losesRecords ? " or lose records" : "");
    }

    public @Nullable Map<String, @Nullable Object> toJson() {
        if (report == null) return null;
        return Json.object(
                "survivesAnyNode", report.survivesAnyNode(),
                "survivesAnyRack", report.survivesAnyRack().orElse(null),
                "risks",
                        report.risks().stream().map(ToleranceOutput::riskToJson).toList());
    }

    private static Map<String, @Nullable Object> riskToJson(Risk risk) {
        return Json.object(
                "reason", risk.reason().format(),
                "remedy", risk.remedy().format(),
                "nodes", risk.nodes(),
                "racks", risk.racks(),
                "partitions", risk.partitions(),
                "topics", risk.topics());
    }
}
