package io.millrace.cli.user;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.LastAdministratorOption;
import io.millrace.client.plan.Plan;
import io.millrace.client.security.AccessControl;
import io.millrace.client.security.Acls;
import io.millrace.client.security.Users;
import io.millrace.json.Json;
import io.millrace.model.access.Acl;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace user delete NAME`: deletes a user.
@Command(
        name = "delete",
        description = "Delete a user. Its connections are closed within 5 seconds.",
        footer = {
            "",
            "Its permissions and delegation tokens are deleted too. Its denials and topics stay.",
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

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public int execute() throws Exception {
        var acls = Acls.readIfEnabled(kafka(), "User:" + name);
        var plan = AccessControl.keepClosed(kafka(), acls)
                .then(Users.read(kafka(), name).delete(name, acls, kafka().user(), lastAdministrator.isConfirmed()))
                .then(new Plan(List.of(), warnings(acls)));
        var question = "Delete user %s? Its clients cannot log in any more, and its permissions end.".formatted(name);
        if (!dryRun.run(this, plan, confirmation, question)) return ExitCode.OK;
        if (json) print(Json.object("deleted", name));
        else out().println("deleted " + name);
        return ExitCode.OK;
    }

    /// @param acls of the user
    private List<String> warnings(List<Acl> acls) {
        var remaining = acls.stream().filter(acl -> !acl.isAllowing()).toList();
        if (remaining.isEmpty()) return List.of();
        return List.of("%s of %s will stay, and apply to a new user of that name; see: millrace acl list --user %s"
                .formatted(CountFormat.format(remaining.size(), "denial"), name, shellWord(name)));
    }
}
