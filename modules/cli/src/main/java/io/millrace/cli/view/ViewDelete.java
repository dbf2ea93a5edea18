package io.millrace.cli.view;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.DeleteTopics;
import io.millrace.json.Json;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace topic view delete NAME`: deletes a view, and never a topic with records.
@Command(
        name = "delete",
        description = "Delete a view. The records stay in its source; committed offsets in the view are lost.",
        footer = {"", "Asks before a loss; scripts use --allow-loss.", "JSON: {\"deleted\":[]}"})
final class ViewDelete extends AdminCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the view.")
    private String name = "";

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public int execute() throws Exception {
        var view = ViewDescribe.require(kafka(), name);
        var question = "Delete the view %s? The records stay in %s.".formatted(name, view.source());
        var plan = Plan.of(DeleteTopics.find(kafka(), List.of(name)));
        // the id is that of a view only if the name still belongs to one
        ViewDescribe.require(kafka(), name);
        if (!dryRun.confirm(this, plan, confirmation, question)) return ExitCode.OK;
        confirmation.requireUnchanged(view, () -> ViewDescribe.require(kafka(), name));
        plan.runChecked(kafka());
        if (json) print(Json.object("deleted", List.of(name)));
        else out().println("deleted " + name);
        return ExitCode.OK;
    }
}
