package io.millrace.cli.user;

import io.millrace.cli.acl.TenantRights;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.quota.DiskQuotas;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramMechanism;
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

    private static final SortedSet<String> NO_PREFIXES = Collections.emptySortedSet();

    @Override
    public int execute(Admin admin) throws Exception {
        var users = StoredUsers.read(admin).mechanisms();
        var tenants = TenantRights.read(admin);
        tenants.keySet().retainAll(users.keySet());
        var prefixes = new TreeSet<String>();
        tenants.values().forEach(prefixes::addAll);
        var disks = DiskQuotas.read(admin, prefixes);
        if (json) {
            print(Json.object(
                    "users",
                    users.entrySet().stream()
                            .map(user -> Json.object(
                                    "user", user.getKey(),
                                    "mechanisms", names(user.getValue()),
                                    "prefixes", toJson(tenants.getOrDefault(user.getKey(), NO_PREFIXES), disks)))
                            .toList()));
        } else if (users.isEmpty()) {
            noteWithCommand("no users yet; create one with: millrace user create NAME");
        } else if (!tenants.isEmpty()) {
            print(tableWithPrefixes(users, tenants, disks));
        } else {
            var table = new Table("USER", "MECHANISMS");
            users.forEach((name, mechanisms) -> table.addRow(name, String.join(", ", names(mechanisms))));
            print(table);
        }
        return ExitCode.OK;
    }

    /// A line for each prefix of a user.
    private static Table tableWithPrefixes(
            Map<String, List<ScramMechanism>> users,
            Map<String, SortedSet<String>> tenants,
            Map<String, DiskQuotas.Use> disks) {
        var table = new Table("USER", "MECHANISMS", "PREFIX", "ON DISK");
        users.forEach((name, mechanisms) -> {
            var own = tenants.getOrDefault(name, NO_PREFIXES);
            var joined = String.join(", ", names(mechanisms));
            if (own.isEmpty()) table.addRow(name, joined, "", "");
            for (var prefix : own) table.addRow(name, joined, prefix, String.valueOf(disks.get(prefix)));
        });
        return table;
    }

    private static List<Map<String, @Nullable Object>> toJson(
            SortedSet<String> prefixes, Map<String, DiskQuotas.Use> disks) {
        var list = new ArrayList<Map<String, @Nullable Object>>();
        for (var prefix : prefixes) {
            var disk = disks.getOrDefault(prefix, DiskQuotas.Use.UNKNOWN);
            list.add(Json.object("prefix", prefix, "diskLimit", disk.limit(), "diskUsed", disk.used()));
        }
        return list;
    }

    private static List<String> names(List<ScramMechanism> mechanisms) {
        return mechanisms.stream().map(ScramMechanism::mechanismName).toList();
    }
}
