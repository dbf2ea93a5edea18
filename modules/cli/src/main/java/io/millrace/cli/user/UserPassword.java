package io.millrace.cli.user;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.security.Users;
import io.millrace.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace user password NAME`: changes the password of a user.
@Command(
        name = "password",
        description = "Change the password of a user. Clients need it when they connect again.",
        footer = {"", "JSON: {\"changed\"}"})
final class UserPassword extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the user.")
    private String name = "";

    @Mixin
    private final NewPassword password = new NewPassword();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public int execute() throws Exception {
        var users = Users.read(kafka(), name);
        users.require(name);
        if (!dryRun.run(this, users.setPassword(name, password.read(context(), name)))) return ExitCode.OK;
        if (json) print(Json.object("changed", name));
        else out().println("changed the password of " + name);
        if (name.equals(connectionOptions.user()))
            connectionOptions.loginSettings().ifPresent(file -> note(outdatedSettings(file)));
        return ExitCode.OK;
    }

    /// Says that the file of this client has the old password. The settings that a node writes for librdkafka are
    /// next to it, with the same name.
    static String outdatedSettings(Path file) {
        var forLibrdkafka = Path.of(file.toString().replaceFirst("\\.properties$", ".conf"));
        boolean isOther = !forLibrdkafka.equals(file) && Files.exists(forLibrdkafka);
        return "%s still has the old password: change it there%s"
                .formatted(file, isOther ? ", and in " + forLibrdkafka : "");
    }
}
