package io.millrace.cli.command;

import io.millrace.client.FieldNames;
import io.millrace.client.plan.Costs;
import io.millrace.client.plan.Plan;
import picocli.CommandLine.Option;

/// The option `--dry-run` of a command that runs a [Plan]. With or without it, the command prints the plan's
/// costs.
public final class DryRun {

    @Option(names = "--dry-run", description = "Check and print the steps, and change nothing.")
    private boolean isSet;

    public boolean isSet() {
        return isSet;
    }

    /// Runs the plan, and returns true; in a dry run checks and prints it, and returns false.
    public boolean run(AdminCommand command, Plan plan) throws Exception {
        if (!check(command, plan)) return false;
        plan.runChecked(command.kafka());
        return true;
    }

    /// The same for a plan that may lose something, which needs the user's consent.
    public boolean run(AdminCommand command, Plan plan, LossConfirmation confirmation) throws Exception {
        if (!confirm(command, plan, confirmation, LossConfirmation.ACCEPT_LOSS)) return false;
        plan.runChecked(command.kafka());
        return true;
    }

    /// Checks the plan, gets consent to its losses, and returns whether to run it; in a dry run prints it.
    public boolean confirm(AdminCommand command, Plan plan, LossConfirmation confirmation, String question)
            throws Exception {
        var costs = show(command, plan);
        if (!isSet) confirmation.requireConsent(command, question, plan, costs);
        return !isSet;
    }

    /// The same for a plan that loses no records, but cannot be undone. The user is asked only if the plan passes its
    /// check.
    public boolean run(AdminCommand command, Plan plan, Confirmation confirmation, String question) throws Exception {
        if (!check(command, plan)) return false;
        confirmation.require(command.context(), question);
        plan.runChecked(command.kafka());
        return true;
    }

    /// Checks the plan, and returns whether to run it; in a dry run prints it.
    public boolean check(AdminCommand command, Plan plan) throws Exception {
        show(command, plan);
        return !isSet;
    }

    private Costs show(AdminCommand command, Plan plan) throws Exception {
        plan.check(command.kafka(), isSet);
        var costs = command.noteCosts(plan, isSet);
        plan.warnings().forEach(warning -> command.noteWithCommand("warning: " + warning));
        if (!isSet) return costs;
        if (command.json) command.print(plan.toJson(FieldNames.CAMEL_CASE, costs));
        else if (plan.steps().isEmpty()) command.out().println("nothing to change");
        else plan.descriptions().forEach(step -> command.out().println("would " + step));
        return costs;
    }
}
