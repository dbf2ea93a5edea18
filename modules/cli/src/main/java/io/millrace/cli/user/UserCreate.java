package io.millrace.cli.user;

import io.millrace.cli.acl.TenantRights;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.quota.DiskQuotas;
import io.millrace.json.Json;
import org.apache.kafka.clients.admin.Admin;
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

    @Override
    public void validate() throws CommandException {
        if (prefix != null) prefix = TenantRights.parsePrefix(prefix);
        else if (diskLimit != null) throw CommandException.usage("--disk-limit needs a --prefix");
    }

    @Override
    public int execute(Admin admin) throws Exception {
        var users = StoredUsers.read(admin);
        if (users.mechanisms().containsKey(name))
            throw new CommandException(
                    ExitCode.FAILED,
                    "user %s exists".formatted(name),
                    prefix == null
                            ? "change the password with: millrace user password " + name
                            : "give it the prefix with: millrace acl allow %s tenant %s".formatted(name, prefix));
        var secret = password.read(context(), name);
        if (prefix != null) addRights(admin, prefix);
        users.setPassword(name, secret);
        if (json) {
            print(Json.object("created", name, "prefix", prefix, "diskLimit", diskLimit));
        } else {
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
                .orElse("to connect as %s: see 'Connect a client' in docs/security.md".formatted(name));
    }

    /// Before the user exists, so that it never has a right without the limit. After a failure the command can be
    /// repeated.
    private void addRights(Admin admin, String tenant) throws Exception {
        if (diskLimit != null) DiskQuotas.set(admin, tenant, diskLimit);
        TenantRights.add(admin, name, tenant);
        var warning = TenantRights.warning(tenant);
        if (!warning.isEmpty()) note("warning: " + warning);
        if (json) return;
        out().println("%s may do everything with topics, groups and transactional ids that begin with %s"
                .formatted(name, tenant));
        if (diskLimit != null)
            out().println("these topics may take %s on disk".formatted(ByteSizeFormat.format(diskLimit)));
    }
}
