package io.millrace.cli.config;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.query.ConfigTarget;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.plan.Plan;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace config unset KEY...`: removes settings, so that their defaults apply.
@Command(
        name = "unset",
        description = "Return settings to their defaults.",
        footer = {
            "",
            "Example: millrace config unset retention.ms --topic orders",
            "JSON: {\"kind\",\"name\",\"unset\":[]}"
        })
final class ConfigUnset extends AdminCommand {

    @Parameters(paramLabel = "KEY", arity = "1..*", description = "Names of the settings.")
    private List<String> keys = new ArrayList<>();

    @ArgGroup(multiplicity = "1")
    private ConfigTarget target = new ConfigTarget();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Override
    public int execute() throws Exception {
        var resource = target.resolve(kafka());
        ConfigTarget.requireKnown(kafka(), resource, keys);
        if (!dryRun.run(this, Plan.of(ChangeSettings.reset(resource.type(), resource.name(), keys)), confirmation))
            return ExitCode.OK;
        if (json) {
            print(Json.object("kind", ConfigTarget.kindName(resource), "name", resource.name(), "unset", keys));
        } else {
            keys.forEach(key -> out().println(ConfigTarget.format(resource) + ": " + key + " is back to its default"));
        }
        return ExitCode.OK;
    }
}
