package io.millrace.cli.config;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.query.ConfigTarget;
import io.millrace.cli.query.MinInSyncReplicasWarning;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.config.TypedSettings;
import io.millrace.client.plan.Plan;
import io.millrace.config.DeadLetterSettings;
import io.millrace.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace config set KEY=VALUE...`: changes settings, all or none of them.
@Command(
        name = "set",
        description = "Change settings, all or none of them. Settings that are not named keep their values.",
        footer = {
            "",
            "Example: millrace config set retention.ms=7d --topic orders",
            "JSON: {\"kind\",\"name\",\"set\":{}}"
        })
final class ConfigSet extends AdminCommand {

    @Parameters(paramLabel = "KEY=VALUE", arity = "1..*", description = "Settings and their values.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @ArgGroup(multiplicity = "1")
    private ConfigTarget target = new ConfigTarget();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Override
    public int execute() throws Exception {
        var resource = target.resolve(kafka());
        var plain = TypedSettings.toPlain(resource.type(), resource.name(), settings);
        var change = new ChangeSettings(resource.type(), resource.name(), plain);
        var plan = Plan.of(change).then(TypedSettings.warnings(resource.type(), resource.name(), settings));
        if (!dryRun.run(this, plan, confirmation)) return ExitCode.OK;
        var shown = change.shownChanges();
        if (json) {
            print(Json.object("kind", ConfigTarget.kindName(resource), "name", resource.name(), "set", shown));
        } else {
            shown.forEach((key, value) -> out().println(ConfigTarget.format(resource) + ": " + key + " = " + value));
        }
        var minInSync = settings.get(MinInSyncReplicasWarning.MIN_INSYNC_REPLICAS);
        if (minInSync != null && resource.type() == ConfigResource.Type.TOPIC) {
            MinInSyncReplicasWarning.warning(kafka(), resource.name(), minInSync)
                    .ifPresent(this::note);
        }
        var deadLetters = settings.get(DeadLetterSettings.TOPIC.name());
        if (deadLetters != null && resource.type() == ConfigResource.Type.GROUP)
            DeadLetterTopicWarning.warning(kafka(), resource.name(), deadLetters)
                    .ifPresent(this::note);
        return ExitCode.OK;
    }
}
