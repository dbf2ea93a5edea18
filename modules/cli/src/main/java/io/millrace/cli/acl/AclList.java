package io.millrace.cli.acl;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.client.security.Acls;
import io.millrace.json.Json;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ResourceType;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace acl list`: the ACLs of the cluster.
@Command(
        name = "list",
        description = "List ACLs.",
        footer = {
            "",
            "JSON: {\"acls\":[{\"user\",\"permission\",\"operation\",\"resourceType\",\"resourceName\",\"prefix\",\"host\"}]}"
        })
final class AclList extends AdminCommand {

    @Option(names = "--user", paramLabel = "USER", description = "Only those that apply to this user.")
    private @Nullable String user;

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Only those that apply to this topic.")
    private @Nullable String topic;

    @Option(names = "--group", paramLabel = "GROUP", description = "Only those that apply to this group.")
    private @Nullable String group;

    @Override
    public int execute() throws Exception {
        var acls = Acls.read(kafka()).stream().filter(this::isWanted).toList();
        if (json) {
            print(Json.object("acls", Json.array(acls, AclFormat::toJson)));
            return ExitCode.OK;
        }
        if (acls.isEmpty()) {
            note("there are no ACLs; add one, such as: millrace acl allow billing read topic orders --group billing");
            return ExitCode.OK;
        }
        var table = new Table("USER", "PERMISSION", "OPERATION", "TYPE", "NAME", "HOST");
        for (var acl : acls)
            table.addRow(
                    acl.principal(),
                    AclFormat.nameOf(acl.permission()),
                    AclFormat.nameOf(acl.operation()),
                    AclFormat.nameOf(acl.resources().type()),
                    AclFormat.nameOf(acl.resources()),
                    acl.host());
        print(table);
        return ExitCode.OK;
    }

    private boolean isWanted(Acl acl) {
        if (user != null
                && !acl.principal().equals(Acls.principal(user))
                && !acl.principal().equals(Acl.ANYONE)) return false;
        if (topic != null && !acl.resources().matches(ResourceType.TOPIC, topic)) return false;
        return group == null || acl.resources().matches(ResourceType.GROUP, group);
    }
}
