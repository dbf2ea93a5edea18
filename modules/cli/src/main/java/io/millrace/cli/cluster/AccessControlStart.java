package io.millrace.cli.cluster;

import io.millrace.cli.command.CommandException;
import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigValues;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// What an upgrade means for a cluster whose nodes have `authorizer.class.name`: they enforce ACLs from then on,
/// and there can be none yet.
final class AccessControlStart {

    private AccessControlStart() {}

    /// What changes for clients; empty if nothing does.
    ///
    /// @param settings the settings for access control, by node id
    /// @throws CommandException if nodes would refuse all clients but super users
    static String describe(SortedMap<Integer, ConfigValues> settings) throws CommandException {
        var enforcing = new ArrayList<Integer>();
        var refusing = new ArrayList<Integer>();
        for (var node : settings.entrySet()) {
            var rules = AccessSettings.rules(node.getValue());
            if (rules == null) continue;
            var problem = AccessSettings.problem(node.getValue());
            if (!problem.isEmpty())
                throw CommandException.failed(
                        "node %d could not be started any more: %s".formatted(node.getKey(), problem),
                        "correct its settings and restart it; then run this again");
            (rules.allowsResourcesWithoutAcl() ? enforcing : refusing).add(node.getKey());
        }
        if (!refusing.isEmpty())
            throw CommandException.failed(
                    ("clients could not use %s any more, except super.users: authorizer.class.name is set there, "
                                    + "and the cluster has 0 ACLs")
                            .formatted(names(refusing)),
                    "restart these nodes with allow.everyone.if.no.acl.found=true until you have added ACLs, or "
                            + "without authorizer.class.name; then run this again");
        return enforcing.isEmpty()
                ? ""
                : "%s will enforce ACLs; there are 0, so clients may still do everything".formatted(names(enforcing));
    }

    private static String names(List<Integer> nodes) {
        return (nodes.size() == 1 ? "node " : "nodes ")
                + nodes.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
