package io.millrace.cli.config;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.ConfigTarget;
import io.millrace.client.config.Setting;
import io.millrace.json.Json;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace config get KEY`: prints the value of one setting.
@Command(
        name = "get",
        description = "Print the value of one setting, and nothing else.",
        footer = {
            "",
            "Example: millrace config get retention.ms --topic orders",
            "JSON: {\"kind\",\"resource\",\"name\",\"value\",\"source\"}"
        })
final class ConfigGet extends AdminCommand {

    @Parameters(paramLabel = "KEY", description = "Name of the setting.")
    private String key = "";

    @ArgGroup(multiplicity = "1")
    private ConfigTarget target = new ConfigTarget();

    @Override
    public int execute() throws Exception {
        var resource = target.resolve(kafka());
        var entry = Setting.require(kafka(), resource).stream()
                .filter(candidate -> candidate.name().equals(key))
                .findFirst()
                .orElse(null);
        if (entry == null) throw ConfigTarget.missingSetting(kafka(), resource, key);
        if (json) {
            print(Json.object(
                    "kind", ConfigTarget.kindName(resource),
                    "resource", resource.name(),
                    "name", key,
                    "value", entry.value(),
                    "source", entry.source()));
        } else {
            out().println(ConfigTarget.format(entry));
        }
        return ExitCode.OK;
    }
}
