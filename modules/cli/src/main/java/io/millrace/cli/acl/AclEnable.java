package io.millrace.cli.acl;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.client.cost.CostSurvey;
import io.millrace.client.security.AccessControl;
import io.millrace.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace acl enable`: turns access control on for the whole cluster.
@Command(
        name = "enable",
        description = "Turn access control on: users may then do only what ACLs allow. No node is restarted.",
        footer = {
            "",
            "First lists the connected clients that would be refused, and asks if there are any.",
            "The cluster keeps it for ever. The user admin and super.users may still do everything.",
            "JSON: {\"enabled\"}"
        })
final class AclEnable extends AdminCommand {

    @Option(names = "--prepare", description = "Stay open, but accept ACLs, so that clients can get theirs first.")
    private boolean prepares;

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public int execute() throws Exception {
        var plan = prepares ? AccessControl.prepare(kafka()) : AccessControl.enable(kafka());
        if (!dryRun.check(this, plan)) return ExitCode.OK;
        // clients come and go during the question, so all nodes are asked again after it
        confirmation.requireConsent(
                context(),
                "Refuse these clients?",
                CostSurvey.of(kafka(), plan),
                () -> CostSurvey.of(kafka(), AccessControl.enable(kafka())));
        plan.runChecked(kafka());
        boolean isEnabled = !prepares || plan.steps().isEmpty();
        if (json) print(Json.object("enabled", isEnabled));
        else if (plan.steps().isEmpty()) out().println("nothing to do: access control is on");
        else out().println(isEnabled ? "access control is on" : "ACLs can be added now, and have no effect yet");
        if (!isEnabled) noteWithCommand("add them with 'millrace acl allow', and then run: millrace acl enable");
        return ExitCode.OK;
    }
}
