package io.millrace.cli.acl;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.query.LastAdministratorOption;
import io.millrace.client.security.TypedAcls;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace acl deny USER PERMISSION RESOURCE`: adds ACLs that deny something.
@Command(
        name = "deny",
        description = "Deny a user something, whatever else allows it.",
        footer = {"", "Example: millrace acl deny billing write topic orders", "JSON: as that of acl allow"})
final class AclDeny extends AdminCommand {

    @Mixin
    private AclArguments arguments = new AclArguments();

    @Mixin
    private final LastAdministratorOption lastAdministrator = new LastAdministratorOption();

    private List<Acl> acls = List.of();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public void validate() throws CommandException {
        acls = arguments.acls(Permission.DENY);
    }

    @Override
    public int execute() throws Exception {
        return AclCreation.run(
                this, dryRun, new TypedAcls(acls), lastAdministrator.isConfirmed(), arguments.removalCommand());
    }
}
