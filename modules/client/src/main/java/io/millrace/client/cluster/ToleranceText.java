package io.millrace.client.cluster;

import io.millrace.model.tolerance.Risk;
import io.millrace.model.tolerance.ToleranceReport;
import java.util.List;
import java.util.StringJoiner;

/// Puts a [ToleranceReport] into words, for the command line and the console.
public final class ToleranceText {

    /// Further nodes or racks are only counted.
    private static final int MAX_NAMES = 9;

    private ToleranceText() {}

    /// For example `the loss of any node: yes; of any rack: no`.
    public static String summary(ToleranceReport report) {
        var ofRack = report.survivesAnyRack()
                .map(ToleranceText::yesOrNo)
                .orElse(report.racks().isEmpty() ? "unknown, no racks are set" : "unknown");
        return "the loss of any node: %s; of any rack: %s".formatted(yesOrNo(report.survivesAnyNode()), ofRack);
    }

    /// What would happen, and why.
    public static String detail(Risk risk) {
        var loss = loss(risk.nodes(), risk.racks());
        return switch (risk.reason()) {
            case ALREADY_UNWRITABLE ->
                "writes have stopped already: too few replicas are in sync and writable" + partitions(risk);
            case NO_MAJORITY -> loss + " would stop all writes: no majority of the voters would remain";
            case NO_COMPLETE_REPLICA -> loss + " would lose records: no other replica has them all" + partitions(risk);
            case TOO_FEW_IN_SYNC -> loss + " would stop writes: too few replicas would be in sync" + partitions(risk);
            case UNKNOWN_RACK -> loss + " may stop writes: nodes without a rack may be there too" + partitions(risk);
        };
    }

    /// What to do.
    public static String next(Risk risk) {
        boolean isQuorum = risk.reason() == Risk.Reason.NO_MAJORITY;
        var nodes = isQuorum ? "nodes that may vote" : "brokers";
        return switch (risk.remedy()) {
            case RESTORE_NODES -> "start or repair the nodes that are down or unhealthy; see: millrace node list";
            case WAIT ->
                isQuorum
                        ? "wait for the cluster to move its votes; see: millrace cluster quorum"
                        : "wait for the replicas to catch up: millrace cluster wait";
            case ADD_NODES ->
                risk.nodes().isEmpty() && !isQuorum
                        ? "add brokers to the smaller racks: millrace cluster invite"
                        : "run at least three %s: millrace cluster invite".formatted(nodes);
            case ADD_RACKS -> "run %s in at least three racks: millrace cluster invite".formatted(nodes);
            case SET_RACKS -> "restart the nodes that have no rack with --rack; see: millrace node list";
            case ADD_REPLICAS -> "add replicas: millrace topic alter TOPIC --replicas 3";
            case SPREAD_REPLICAS -> "let the cluster spread the replicas over the racks; see: millrace cluster balance";
            case LOWER_MIN_INSYNC_REPLICAS ->
                "require fewer in-sync replicas: millrace topic alter TOPIC --config min.insync.replicas=2";
        };
    }

    /// For example `the loss of node 1 or of rack a`.
    public static String loss(List<Integer> nodes, List<String> racks) {
        var text = new StringJoiner(" or of ", "the loss of ", "");
        if (!nodes.isEmpty()) text.add("node " + anyOf(nodes));
        if (!racks.isEmpty()) text.add("rack " + anyOf(racks));
        return text.toString();
    }

    private static String anyOf(List<?> all) {
        var names = all.stream().limit(MAX_NAMES).map(Object::toString).toList();
        if (names.size() == 1) return names.getFirst();
        var first = names.subList(0, names.size() - 1);
        var last = all.size() > MAX_NAMES ? "one of %d more".formatted(all.size() - first.size()) : names.getLast();
        return String.join(", ", first) + " or " + last;
    }

    private static String partitions(Risk risk) {
        if (risk.partitions() == 0) return "";
        var topics = String.join(", ", risk.topics());
        if (risk.partitions() == 1) return " (1 partition%s)".formatted(topics.isEmpty() ? "" : " of " + topics);
        return " (%,d partitions%s)".formatted(risk.partitions(), topics.isEmpty() ? "" : ", such as in " + topics);
    }

    private static String yesOrNo(boolean value) {
        return value ? "yes" : "no";
    }
}
