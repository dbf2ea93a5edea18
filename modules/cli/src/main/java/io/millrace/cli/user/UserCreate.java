package io.millrace.cli.user;

import io.millrace.cli.acl.AclArguments;
import io.millrace.cli.acl.NestedOption;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.security.Users;
import io.millrace.json.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace user create NAME`: creates a user with a password.
@Command(
        name = "create",
        description = "Create a user that logs in with a password (SCRAM-SHA-512, or PLAIN).",
        footer = {
            "",
            "Examples:",
            "  millrace user create billing --password-file billing.txt",
            "  millrace user create acme-app --prefix acme. --disk-limit 50GB",
            "JSON: {\"created\",\"prefix\",\"diskLimit\"}"
        })
final class UserCreate extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the user.")
    private String name = "";

    @Mixin
    private final NewPassword password = new NewPassword();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Allow everything with the topics, groups and transactional ids that begin with PREFIX.")
    private @Nullable String prefix;

    @Option(
            names = "--disk-limit",
            paramLabel = "SIZE",
            converter = ByteSizeFormat.Converter.class,
            description = "What these topics may take on disk, such as 50GB: those of all users with this prefix.")
    private @Nullable Long diskLimit;

    @Mixin
    private final NestedOption nested = new NestedOption();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public void validate() throws CommandException {
        var problem = Users.problemOfName(name);
        if (problem.isPresent()) throw CommandException.usage(problem.get());
        if (prefix != null) prefix = AclArguments.parsePrefix(prefix);
        else if (diskLimit != null) throw CommandException.usage("--disk-limit needs a --prefix");
    }

    @Override
    public int execute() throws Exception {
        var users = Users.read(kafka(), name);
        var tenant = prefix == null ? null : new Users.Tenant(prefix, diskLimit);
        users.requireFree(name, tenant);
        if (prefix != null) nested.check(kafka(), name, prefix);
        if (!dryRun.run(this, users.create(name, password.read(context(), name), tenant))) return ExitCode.OK;
        if (json) {
            print(Json.object("created", name, "prefix", prefix, "diskLimit", diskLimit));
        } else {
            if (prefix != null)
                out().println("%s may do everything with topics, groups and transactional ids that begin with %s"
                        .formatted(name, prefix));
            if (diskLimit != null)
                out().println("these topics may take %s on disk".formatted(ByteSizeFormat.format(diskLimit)));
            out().println("created " + name);
            note(howToConnect());
        }
        return ExitCode.OK;
    }

    private String howToConnect() {
        return connectionOptions
                .loginSettings()
                .map(file -> "to connect as %s: copy %s, and change the name and the password in the copy"
                        .formatted(name, file))
                .orElse("to connect as %s: see 'Connect a client' in docs/operate/security.md".formatted(name));
    }
}
