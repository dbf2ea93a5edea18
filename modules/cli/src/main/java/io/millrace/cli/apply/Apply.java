package io.millrace.cli.apply;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.schema.RegistryConnection;
import io.millrace.cli.schema.RegistryOptions;
import io.millrace.json.Json;
import java.io.IOException;
import java.nio.file.Files;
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
            "Everything is checked before the first change. A second run changes nothing. See docs/apply.md.",
            "Example: millrace apply -f cluster.yaml --dry-run",
            "JSON: {\"dryRun\",\"steps\":[],\"warnings\":[]}"
        })
public final class Apply extends AdminCommand {

    static final List<String> LISTS = List.of("topics", "views", "queues", "schemas", "users", "acls", "quotas");

    @Option(
            names = {"-f", "--file"},
            required = true,
            paramLabel = "FILE",
            description = "The file; - for standard input.")
    private Path file = Path.of("");

    @Option(names = "--prune", description = "Also delete what the lists of the file lack, after a confirmation.")
    private boolean prune;

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Mixin
    private final RegistryOptions registry = new RegistryOptions();

    @Override
    public int execute() throws Exception {
        var top = read();
        top.allow(LISTS);
        try (var schemas = top.has("schemas") ? registry.connect(context(), admin()) : null) {
            apply(() -> plan(top, schemas));
        }
        return ExitCode.OK;
    }

    /// @param additions how many changes are before the changes of `--prune`
    private record Planned(Changes changes, int additions) {}

    /// Schemas are first, because earlier steps can make the registry refuse them. Limits come before permissions,
    /// and permissions before passwords.
    private Planned plan(Entry top, @Nullable RegistryConnection schemas) throws Exception {
        var acls = new AclSection(top);
        var users = new UserSection(top, context().environment(), new PasswordCheck(admin()));
        var sections = new ArrayList<Section>();
        if (schemas != null) sections.add(new SchemaSection(top, schemas));
        sections.addAll(List.of(new QuotaSection(top), new TopicSection(top), acls, users));
        var changes = new Changes(this);
        for (var section : sections) section.plan(changes);
        int additions = changes.plan().descriptions().size();
        // a user is deleted before the ACLs that deny it something
        Collections.swap(sections, sections.indexOf(acls), sections.indexOf(users));
        if (prune) for (var section : sections) section.prune(changes);
        return new Planned(changes, additions);
    }

    private void apply(Callable<Planned> planning) throws Exception {
        var planned = planning.call();
        var changes = planned.changes();
        var plan = changes.plan();
        var steps = plan.descriptions();
        if (!json) steps.forEach(step -> out().println(dryRun.isSet() ? "would " + step : step));
        plan.warnings().forEach(warning -> noteWithCommand("warning: " + warning));
        if (!dryRun.isSet()) {
            var deletions = steps.subList(planned.additions(), steps.size());
            if (json) deletions.forEach(this::note);
            if (!deletions.isEmpty())
                confirmation.require(
                        context(),
                        "Apply this, with %s of --prune? Deleted records are lost permanently."
                                .formatted(CountFormat.format(deletions.size(), "step")),
                        steps,
                        () -> planning.call().changes().plan().descriptions());
            changes.run();
        }
        if (json) print(Json.object("dryRun", dryRun.isSet(), "steps", steps, "warnings", plan.warnings()));
        else if (steps.isEmpty()) out().println("nothing to change");
        else if (!dryRun.isSet()) out().println("applied " + CountFormat.format(steps.size(), "change"));
    }

    private Entry read() throws CommandException {
        try {
            if (file.toString().equals("-"))
                return ClusterFile.read(Path.of("standard input"), context().in());
            try (var in = Files.newInputStream(file)) {
                return ClusterFile.read(file, in);
            }
        } catch (IOException e) {
            throw ErrorExplanation.ofFile(e, file);
        }
    }
}
