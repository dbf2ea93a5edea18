package io.millrace.cli.quota;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.plan.Plan;
import io.millrace.client.security.Quotas;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace quota remove [QUOTA...]`: removes quotas.
@Command(
        name = "remove",
        description = "Remove quotas: those that are named, or all of the user, client id, IP address or topics.",
        footer = {"", "Example: millrace quota remove --user billing", "JSON: {\"target\",\"removed\":[]}"})
final class QuotaRemove extends AdminCommand {

    @Parameters(paramLabel = "QUOTA", arity = "0..*", description = "Names of quotas; default: all.")
    private List<String> names = new ArrayList<>();

    @ArgGroup(exclusive = false, multiplicity = "0..1")
    private QuotaTarget target = new QuotaTarget();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public void validate() throws CommandException {
        target.validate();
        target.requireName();
    }

    @Override
    public int execute() throws Exception {
        var existing = new TreeSet<String>();
        Quotas.read(kafka(), target.entity()).limits().forEach((entity, limits) -> {
            if (entity.names().size() == target.entity().names().size()) existing.addAll(limits.keySet());
        });
        var removed = names.isEmpty() ? List.copyOf(existing) : names;
        for (var name : removed) if (!existing.contains(name)) throw notFound(target + " has no quota " + name);
        if (removed.isEmpty()) throw notFound(target + " has no quotas");
        var changes = new LinkedHashMap<String, @Nullable Double>();
        removed.forEach(name -> changes.put(name, null));
        if (!dryRun.run(this, Plan.of(new Quotas.Change(target.entity(), changes)))) return ExitCode.OK;
        if (json) print(Json.object("target", target.toString(), "removed", removed));
        else removed.forEach(name -> out().println(target + ": " + name + " is removed"));
        return ExitCode.OK;
    }

    private static CommandException notFound(String message) {
        return new CommandException(ExitCode.NOT_FOUND, message, "see: millrace quota list");
    }
}
