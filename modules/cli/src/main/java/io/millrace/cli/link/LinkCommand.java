package io.millrace.cli.link;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.client.link.LinkDocuments;
import io.millrace.client.link.LinkRequests;
import io.millrace.client.plan.Costs;
import io.millrace.model.link.Difference;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Base class of the commands about links.
abstract class LinkCommand extends AdminCommand {

    static final String STATUS_JSON = "JSON: as for link status.";
    static final String PLAN_JSON =
            "JSON: {\"dryRun\",\"sourceClusterId\",\"items\":[{\"kind\",\"name\",\"localName\",\"copied\",\"note\"}]}";
    static final String DRY_RUN_NOTE = "dry run: nothing was changed";
    static final String CHECK_NOTE = "Warns of what link check finds; the JSON also has its \"differences\".";

    private static final int MAX_WARNINGS = 20;

    /// Null unless the command has run a [#check].
    private @Nullable List<Difference> differences;

    @Override
    public final int execute() throws Exception {
        return execute(new LinkRequests(kafka()));
    }

    /// Does the work of the command, and returns its exit code.
    abstract int execute(LinkRequests links) throws Exception;

    /// Runs `link check` as a part of this command. The result goes to standard error, and into the JSON.
    final void check(LinkRequests links, LinkRequest.Check request) throws InterruptedException {
        differences = links.checkIfPossible(request);
        for (var difference : differences.stream().limit(MAX_WARNINGS).toList()) {
            note("warning: " + difference.reason());
            noteWithCommand("  " + difference.remedy());
        }
        if (differences.size() > MAX_WARNINGS)
            note("and %d more, which link check and --json show".formatted(differences.size() - MAX_WARNINGS));
    }

    /// Counts the losses of this command, and prints them. That can take long if the source is gone, so it is left
    /// out if any loss is allowed already.
    final Costs showLosses(LossConfirmation confirmation, Callable<Costs> losses) throws Exception {
        var costs = confirmation.allowsLoss() ? Costs.of() : losses.call();
        costs.lines().forEach(this::note);
        return costs;
    }

    private void printJson(Map<String, @Nullable Object> document) {
        print(differences == null ? document : LinkDocuments.CAMEL_CASE.with(document, differences));
    }

    /// Prints what the command has done, and the troubles of the link.
    final void printResult(LinkStatus link, String result) {
        printStatus(link, text -> {
            out().println(result);
            text.troubles(link);
        });
    }

    /// Prints the link as JSON, or else what `asText` prints.
    final void printStatus(LinkStatus link, Consumer<LinkText> asText) {
        if (json) printJson(LinkDocuments.CAMEL_CASE.status(link));
        else asText.accept(new LinkText(context(), showsAll()));
    }

    /// Whether long lists are printed in full.
    boolean showsAll() {
        return false;
    }

    /// A dry run prints every item, since that is its purpose.
    final void printPlan(LinkAnswer.Plan plan, boolean isDryRun) {
        if (json) printJson(LinkDocuments.CAMEL_CASE.plan(plan, isDryRun));
        else new LinkText(context(), isDryRun).plan(plan);
        if (isDryRun) note(DRY_RUN_NOTE);
    }

    /// Ends a dry run with the mirrors that the command would change.
    final int printPreview(LinkStatus link, List<MirrorStatus> mirrors) {
        var selected = TopicSelection.withMirrors(link, mirrors);
        printStatus(selected, text -> {
            text.mirrors(mirrors);
            text.troubles(selected);
        });
        note(DRY_RUN_NOTE);
        return ExitCode.OK;
    }

    /// Makes a request of the options, and reports invalid options as the user's error.
    static <R extends LinkRequest> R requestOf(Supplier<R> request) throws CommandException {
        try {
            return request.get();
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(ErrorExplanation.messageOf(e), "see: millrace link create --help", e);
        }
    }
}
