package io.millrace.node.keys;

import io.millrace.node.keys.TokenReport.AdminPassword;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// What the replacement of the token means for the clients and the operator of a cluster.
///
/// @param local   the report of the node on whose machine the command runs
/// @param reports of all nodes that have responded
record ReplacementPlan(Path dataDir, TokenReport local, Collection<TokenReport> reports) {

    /// The administrator keeps its password only if that is known to be none that a data directory has had.
    boolean replacesAdminPassword() {
        if (!local.dependents().hasAdmin() || reports.stream().noneMatch(TokenReport::hasAuthority)) return false;
        var found = reports.stream().map(TokenReport::adminPassword).toList();
        return found.contains(AdminPassword.VALID) || !found.contains(AdminPassword.CHANGED);
    }

    /// What stops working with the second step, and how to prepare for it.
    List<String> consequences() {
        var lines = new ArrayList<String>();
        if (local.hasAuthority()) {
            lines.add(
                    "clients must trust the new authority: the first step writes both to " + dataDir.resolve("ca.pem"));
            lines.add("certificates from 'cert issue' end: renew them between the steps, with 'cert renew'");
        }
        if (replacesAdminPassword())
            lines.add(
                    "admin gets a new password, and its connections end; each node writes it to its admin.properties");
        else if (local.dependents().hasAdmin()) lines.add("admin keeps its password, which no node has generated");
        int tokens = local.dependents().delegationTokens();
        if (tokens > 0)
            lines.add("delegation tokens from before the first step end: %d; create others between the steps"
                    .formatted(tokens));
        if (local.dependents().hasBackups())
            lines.add(
                    "earlier backups need the old token for their secrets: keep what 'cluster invite' prints before the second step");
        return lines;
    }

    /// What remains to be done after the second step.
    ///
    /// @param former the id of the replaced token
    List<String> followUps(Uuid former) {
        var dependents = local.dependents();
        var lines = new ArrayList<String>();
        lines.add("new nodes need the new token: put what 'cluster invite' prints wherever MILLRACE_TOKEN is set");
        if (local.hasAuthority())
            lines.add("clients should no longer trust the old authority: give them " + dataDir.resolve("ca.pem")
                    + " again");
        if (replacesAdminPassword()) lines.add("the password of admin is in the admin.properties of each node");
        if (dependents.hasBackups())
            lines.add("earlier backups can be restored with any token; their secrets need the token with the id "
                    + former);
        if (!dependents.links().isEmpty())
            lines.add("the old token could read the logins of these links, so change them: "
                    + String.join(", ", dependents.links()));
        if (!dependents.secretSettings().isEmpty())
            lines.add("the old token could read these settings, so change them: "
                    + String.join(", ", dependents.secretSettings()));
        return lines;
    }
}
