package io.millrace.cli.command;

import io.millrace.client.cost.CostSurvey;
import io.millrace.client.plan.Consent;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Costs;
import io.millrace.client.plan.Plan;
import java.util.concurrent.Callable;
import picocli.CommandLine.Option;

/// Gets the user's [Consent] to the losses of a change: from an option, or from an answer at a terminal. A change
/// without a loss needs neither.
public final class LossConfirmation extends Confirmation {

    /// The question of a change whose purpose is not to delete.
    public static final String ACCEPT_LOSS = "Accept this loss?";

    @Option(
            names = "--allow-loss",
            description = "Accept what this loses; without it, a script stops with exit code 2.")
    private boolean allowsLoss;

    private boolean hasSeenMissingUndo;

    /// Whether the user has accepted that a deletion may be permanent, although the cluster has an object store.
    public boolean acceptsNoUndo() {
        return allowsLoss || hasSeenMissingUndo;
    }

    /// The plan to run after the consent: it goes no further than that.
    public Plan limit(Plan plan) {
        return acceptsNoUndo() ? plan : plan.ifUndoable();
    }

    /// Whether `--allow-loss` is given.
    public boolean allowsLoss() {
        return allowsLoss;
    }

    /// Returns when the user has consented to the losses of a plan.
    ///
    /// @param shown the costs of the plan, which the command has printed
    public void requireConsent(AdminCommand command, String question, Plan plan, Costs shown) throws Exception {
        requireConsent(command.context(), question, shown, () -> CostSurvey.of(command.kafka(), plan));
    }

    /// Returns when the user has consented to the losses. Asks again if they have grown during the question.
    ///
    /// @param shown   the costs that the command has printed
    /// @param current counts them again
    public void requireConsent(CommandContext context, String question, Costs shown, Callable<Costs> current)
            throws Exception {
        refuseUnlessAsking(context, shown);
        if (!byOptions().covers(shown)) askUntilCovered(context, question, shown, current);
    }

    /// The same for a change that has to be confirmed even without a loss.
    public void requireConfirmation(CommandContext context, String question, Costs shown, Callable<Costs> current)
            throws Exception {
        refuseUnlessAsking(context, shown);
        if (isConfirmedByOption() || !context.canPrompt()) require(context, question);
        else askUntilCovered(context, question, shown, current);
    }

    /// Throws if the options do not cover the losses, and the user cannot be asked or does not want to be.
    public void refuseUnlessAsking(CommandContext context, Costs costs) throws CommandException {
        var missing = new Costs(byOptions().missing(costs));
        if (missing.hasLoss() && (yes || !context.canPrompt())) throw refusal(missing);
    }

    private Consent byOptions() {
        if (allowsLoss) return Consent.toAnyLoss();
        return yes ? Consent.toChange() : Consent.none();
    }

    private void askUntilCovered(CommandContext context, String question, Costs first, Callable<Costs> current)
            throws Exception {
        var consent = Consent.none();
        var costs = first;
        while (true) {
            ask(context, question);
            hasSeenMissingUndo |= costs.has(Cost.Kind.UNDO);
            consent = consent.plus(costs);
            costs = current.call();
            if (consent.covers(costs)) return;
            context.note("the loss has grown since the question:");
            costs.lines().forEach(context::note);
        }
    }

    /// For a command in which `--yes` only suppresses questions, and is no consent to a loss.
    public void refuseYesAlone(Costs costs) throws CommandException {
        if (yes && !allowsLoss && costs.hasLoss()) throw refusal(costs);
    }

    private static CommandException refusal(Costs costs) {
        return CommandException.usage(costs.refusal(), "if the loss is meant, add --allow-loss");
    }

    @Override
    boolean isConfirmedByOption() {
        return yes || allowsLoss;
    }
}
