package io.millrace.cli.apply;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.schema.RegistryConnection;
import io.millrace.cli.schema.RegistryOptions;
import io.millrace.client.FieldNames;
import io.millrace.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace apply -f FILE`: makes the cluster match a file.
@Command(
        name = "apply",
        description = "Create and change the topics, queues, views, schemas, users, ACLs and quotas of a YAML file.",
        footer = {
            "",
            "Everything is checked before the first change. A second run changes nothing. See docs/operate/apply.md.",
            "Example: millrace apply -f cluster.yaml --dry-run",
            "JSON: {\"dryRun\",\"steps\":[],\"warnings\":[],\"costs\":[]}"
        })
public final class Apply extends AdminCommand {

    static final List<String> LISTS = List.of("topics", "views", "queues", "schemas", "users", "acls", "quotas");

    @Option(
            names = {"-f", "--file"},
            required = true,
            arity = "1..*",
            paramLabel = "FILE",
            description = "Files, or folders with files; - for standard input.")
    private List<Path> paths = new ArrayList<>();

    @Option(names = "--prune", description = "Also delete what the lists of the file lack, after a confirmation.")
    private boolean prune;

    @Option(
            names = "--take-from",
            paramLabel = "OWNER",
            description = "Take the declared objects over from this owner.")
    private List<String> formerOwners = new ArrayList<>();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Mixin
    private final RegistryOptions registry = new RegistryOptions();

    @Override
    public int execute() throws Exception {
        var files = AppliedFiles.read(paths, context().in());
        if (prune) files.requireAllOwnersOrNone();
        try (var schemas = files.has("schemas") ? registry.connect(context(), admin()) : null) {
            apply(() -> plan(files, schemas), files.hasOwners());
        }
        return ExitCode.OK;
    }

    /// @param additions how many changes are before the changes of `--prune`
    private record Planned(Changes changes, int additions) {}

    /// Schemas are first, because earlier steps can make the registry refuse them. Limits come before permissions,
    /// and permissions before passwords.
    private Planned plan(AppliedFiles files, @Nullable RegistryConnection schemas) throws Exception {
        var acls = new AclSection(files);
        var users = new UserSection(files, acls, context().environment(), new PasswordCheck(admin()));
        var sections = new ArrayList<Section>();
        if (schemas != null) sections.add(new SchemaSection(files, schemas));
        sections.addAll(List.of(new QuotaSection(files), new TopicSection(files), acls, users));
        var changes = new Changes(this, new Claims(files, formerOwners, kafka()));
        for (var section : sections) {
            section.plan(changes);
            changes.add(changes.claims().drain());
        }
        int additions = changes.plan().descriptions().size();
        // a user is deleted before the ACLs that deny it something
        Collections.swap(sections, sections.indexOf(acls), sections.indexOf(users));
        if (prune) for (var section : sections) section.prune(changes);
        return new Planned(changes, additions);
    }

    private void apply(Callable<Planned> planning, boolean hasOwners) throws Exception {
        var planned = planning.call();
        var changes = planned.changes();
        var plan = changes.plan();
        var steps = plan.descriptions();
        var costs = changes.costs();
        costs.lines().forEach(this::note);
        var deletions = steps.subList(planned.additions(), steps.size());
        // the steps are printed as done, so a script is refused before them
        if (!dryRun.isSet()) {
            if (hasOwners) confirmation.refuseYesAlone(costs);
            confirmation.refuseUnlessAsking(context(), costs);
        }
        if (!json) steps.forEach(step -> out().println(dryRun.isSet() ? "would " + step : step));
        plan.warnings().forEach(warning -> noteWithCommand("warning: " + warning));
        if (!dryRun.isSet()) {
            if (json) deletions.forEach(this::note);
            var question = deletions.isEmpty()
                    ? "Apply this, with its losses?"
                    : "Apply this, with %s of --prune? Deleted records are lost permanently."
                            .formatted(CountFormat.format(deletions.size(), "step"));
            // --prune also deletes users and permissions, so it is confirmed even without a loss
            if (deletions.isEmpty()) confirmation.requireConsent(context(), question, costs, changes::costs);
            else confirmation.requireConfirmation(context(), question, costs, changes::costs);
            confirmation.requireUnchanged(
                    steps, () -> planning.call().changes().plan().descriptions());
            changes.run(confirmation.acceptsNoUndo());
        }
        if (json)
            print(Json.object(
                    "dryRun",
                    dryRun.isSet(),
                    "steps",
                    steps,
                    "warnings",
                    plan.warnings(),
                    "costs",
                    costs.toJson(FieldNames.CAMEL_CASE)));
        else if (steps.isEmpty()) out().println("nothing to change");
        else if (!dryRun.isSet()) out().println("applied " + CountFormat.format(steps.size(), "change"));
    }
}
