package io.millrace.cli.config;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.ConfigTarget;
import io.millrace.client.config.Setting;
import io.millrace.json.Json;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace config list`: lists settings with their values and sources.
@Command(
        name = "list",
        description = "List the settings of a topic, broker or group that differ from their defaults.",
        footer = {
            "",
            "SOURCE: topic, broker, cluster (all brokers), group, static (the broker's own file or flags), default.",
            "JSON: {\"kind\",\"name\",\"configs\":[{\"name\",\"value\",\"source\",\"readOnly\",\"sensitive\"}]}"
        })
final class ConfigList extends AdminCommand {

    @ArgGroup(multiplicity = "1")
    private ConfigTarget target = new ConfigTarget();

    @Option(names = "--all", description = "Also list settings at their defaults.")
    private boolean all;

    @Override
    public int execute() throws Exception {
        var resource = target.resolve(kafka());
        var entries = Setting.require(kafka(), resource).stream()
                .filter(entry -> all || !entry.source().equals("default"))
                .toList();
        if (json) {
            var configs = entries.stream()
                    .map(entry -> Json.object(
                            "name", entry.name(),
                            "value", entry.value(),
                            "source", entry.source(),
                            "readOnly", entry.isReadOnly() && resource.type() != ConfigResource.Type.TOPIC,
                            "sensitive", entry.isSecret()))
                    .toList();
            print(Json.object("kind", ConfigTarget.kindName(resource), "name", resource.name(), "configs", configs));
            return ExitCode.OK;
        }
        if (entries.isEmpty()) {
            note(ConfigTarget.format(resource) + ": all settings are defaults" + (all ? "" : "; list them with --all"));
            return ExitCode.OK;
        }
        var table = new Table("CONFIG", "VALUE", "SOURCE");
        entries.forEach(entry -> table.addRow(entry.name(), ConfigTarget.format(entry), entry.source()));
        print(table);
        return ExitCode.OK;
    }
}
