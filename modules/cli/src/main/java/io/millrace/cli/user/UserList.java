package io.millrace.cli.user;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.client.security.Acls;
import io.millrace.client.security.Quotas;
import io.millrace.client.security.TenantRights;
import io.millrace.client.security.Users;
import io.millrace.client.topic.ReplicaSizes;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/// `millrace user list`: lists the users and how they log in.
@Command(
        name = "list",
        description = "List the users that log in with a password.",
        footer = {
            "",
            "JSON: {\"users\":[{\"user\",\"mechanisms\":[],\"prefixes\":[{\"prefix\",\"diskLimit\",\"diskUsed\"}]}]}"
        })
final class UserList extends AdminCommand {

    /// @param limit bytes; null if there is no quota, or the user may not see it
    /// @param used  bytes; null if unknown
    private record Prefix(
            String name, @Nullable Long limit, @Nullable Long used) {

        /// As in `31.2 GiB of 50.0 GiB`.
        String diskUse() {
            var size = used == null ? "-" : ByteSizeFormat.format(used);
            return limit == null ? size : size + " of " + ByteSizeFormat.format(limit);
        }

        Object toJson() {
            return Json.object("prefix", name, "diskLimit", limit, "diskUsed", used);
        }
    }

    @Override
    public int execute() throws Exception {
        var users = Users.read(kafka());
        var tenants = tenants(users);
        var documents = new ArrayList<Object>();
        var table = tenants.isEmpty()
                ? new Table("USER", "MECHANISMS")
                : new Table("USER", "MECHANISMS", "PREFIX", "ON DISK");
        for (var name : users.mechanisms().keySet()) {
            var prefixes = tenants.getOrDefault(name, List.of());
            documents.add(Json.object(
                    "user", name,
                    "mechanisms", users.mechanismNames(name),
                    "prefixes", Json.array(prefixes, Prefix::toJson)));
            var mechanisms = String.join(", ", users.mechanismNames(name));
            if (tenants.isEmpty()) table.addRow(name, mechanisms);
            else if (prefixes.isEmpty()) table.addRow(name, mechanisms, "", "");
            for (var prefix : prefixes) table.addRow(name, mechanisms, prefix.name(), prefix.diskUse());
        }
        if (json) print(Json.object("users", documents));
        else if (documents.isEmpty()) noteWithCommand("no users yet; create one with: millrace user create NAME");
        else print(table);
        return ExitCode.OK;
    }

    private Map<String, List<Prefix>> tenants(Users users) throws Exception {
        var prefixes = TenantRights.prefixes(Acls.readIfEnabled(kafka()));
        prefixes.keySet().retainAll(users.mechanisms().keySet());
        var limits = Quotas.visibleDiskLimits(kafka());
        var sizes = ReplicaSizes.ofPrefixes(
                kafka(), prefixes.values().stream().flatMap(Set::stream).toList());
        var tenants = new HashMap<String, List<Prefix>>();
        prefixes.forEach((user, own) -> tenants.put(
                user,
                own.stream()
                        .map(name -> new Prefix(name, limits.get(name), sizes.get(name)))
                        .toList()));
        return tenants;
    }
}
