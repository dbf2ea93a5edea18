package io.millrace.cli.acl;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.LastAdministratorOption;
import io.millrace.client.plan.Plan;
import io.millrace.client.security.Acls;
import io.millrace.client.security.TypedAcls;
import io.millrace.json.Json;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import java.util.HashSet;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace acl remove USER [PERMISSION RESOURCE]`: removes what `acl allow` or `acl deny` with the same arguments has
/// added, or all ACLs of a user.
@Command(
        name = "remove",
        description = "Remove what acl allow or acl deny has added with the same arguments.",
        footer = {
            "",
            "Without PERMISSION all ACLs of the user are removed; that asks for confirmation, and scripts use --yes.",
            "Example: millrace acl remove billing read topic orders",
            "JSON: {\"removed\":[]}, with ACLs as in that of acl allow"
        })
final class AclRemove extends AdminCommand {

    @Mixin
    private AclArguments arguments = new AclArguments();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Mixin
    private final LastAdministratorOption lastAdministrator = new LastAdministratorOption();

    private final Set<Acl> named = new HashSet<>();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public void validate() throws CommandException {
        if (arguments.right == null) return;
        for (var permission : Permission.values()) named.addAll(arguments.acls(permission));
    }

    @Override
    public int execute() throws Exception {
        var principal = Acls.principal(arguments.user);
        var present = Acls.read(kafka());
        var found = present.stream()
                .filter(acl -> arguments.right == null ? acl.principal().equals(principal) : named.contains(acl))
                .toList();
        if (found.isEmpty())
            throw CommandException.notFound(
                    "there is no such ACL", "see: millrace acl list --user " + shellWord(arguments.user));
        // somebody may have added the right denial by hand, and now removes the mistyped denial
        for (var meant : new TypedAcls(found).all())
            if (!found.contains(meant) && present.contains(meant)) note("warning: this stays: " + meant);
        if (arguments.right == null && !dryRun.isSet())
            confirmation.require(context(), "Remove all %d ACLs of %s?".formatted(found.size(), principal));
        if (!dryRun.run(this, Plan.of(new Acls.Delete(found, lastAdministrator.isConfirmed())))) return ExitCode.OK;
        if (json) print(Json.object("removed", Json.array(found, AclFormat::toJson)));
        else found.forEach(acl -> out().println("removed: " + acl));
        return ExitCode.OK;
    }
}
