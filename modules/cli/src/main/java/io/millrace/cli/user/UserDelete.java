package io.millrace.cli.user;

import io.millrace.cli.acl.TenantRights;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.LastAdministratorOption;
import io.millrace.json.Json;
import java.util.Collections;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace user delete NAME`: deletes a user.
@Command(
        name = "delete",
        description = "Delete a user. Its connections are closed within 5 seconds.",
        footer = {
            "",
            "Its right to a prefix ends, too; the topics and other ACLs stay.",
            "Asks for confirmation; scripts use --yes.",
            "JSON: {\"deleted\"}"
        })
final class UserDelete extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the user.")
    private String name = "";

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Mixin
    private final LastAdministratorOption lastAdministrator = new LastAdministratorOption();

    @Override
    public int execute(Admin admin) throws Exception {
        var users = StoredUsers.read(admin);
        users.requireExisting(name);
        confirmation.require(context(), "Delete user %s? Its clients cannot log in any more.".formatted(name));
        // before the user, who may be the one that this command has logged in as
        var prefixes = TenantRights.read(admin).getOrDefault(name, Collections.emptySortedSet());
        TenantRights.remove(admin, name, prefixes);
        try {
            users.delete(name, lastAdministrator.isConfirmed());
        } catch (Exception e) {
            for (var prefix : prefixes) TenantRights.add(admin, name, prefix);
            throw e;
        }
        if (json) print(Json.object("deleted", name));
        else out().println("deleted " + name);
        return ExitCode.OK;
    }
}
