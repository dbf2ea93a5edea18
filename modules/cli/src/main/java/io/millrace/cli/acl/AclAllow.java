package io.millrace.cli.acl;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DryRun;
import io.millrace.client.security.TypedAcls;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `millrace acl allow USER PERMISSION RESOURCE`: adds ACLs that allow something.
@Command(
        name = "allow",
        description = "Allow a user to do something.",
        footer = {
            "",
            "Examples:",
            "  millrace acl allow billing read topic orders --group billing",
            "  millrace acl allow shop producer topic 'orders-*'",
            "  millrace acl allow billing streams my-app",
            "  millrace acl allow acme-app tenant acme.",
            "  millrace acl allow anna administrator",
            "JSON: {\"created\":[{\"user\",\"permission\",\"operation\",\"resourceType\",\"resourceName\",\"prefix\",\"host\"}],"
                    + "\"warnings\":[]}"
        })
final class AclAllow extends AdminCommand {

    @Mixin
    private AclArguments arguments = new AclArguments();

    private List<Acl> acls = List.of();

    @Mixin
    private final NestedOption nested = new NestedOption();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public void validate() throws CommandException {
        acls = arguments.acls(Permission.ALLOW);
    }

    @Override
    public int execute() throws Exception {
        if ("tenant".equals(arguments.right))
            nested.check(kafka(), arguments.user, acls.getFirst().resources().name());
        return AclCreation.run(this, dryRun, new TypedAcls(acls), false, arguments.removalCommand());
    }
}
