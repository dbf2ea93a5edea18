package io.millrace.cli.group;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.client.ClientException;
import io.millrace.client.group.DeleteGroup;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.client.plan.Plan;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace group delete GROUP...`: deletes groups without members, with their committed offsets.
@Command(
        name = "delete",
        description = "Delete groups that have no members, with their committed offsets.",
        footer = {
            "",
            "Asks before a loss; scripts use --allow-loss. To restore the offsets: group reset-offsets GROUP --undo.",
            "JSON: {\"deleted\":[]}"
        })
final class GroupDelete extends AdminCommand {

    @Parameters(paramLabel = "GROUP", arity = "1..*", description = "Names of the groups.")
    private List<String> names = new ArrayList<>();

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public int execute() throws Exception {
        var deletions = Plan.of(names.stream().map(DeleteGroup::new).toList());
        if (dryRun.isSet()) {
            dryRun.check(this, deletions);
            return ExitCode.OK;
        }
        var question = "Delete group %s with its committed offsets?".formatted(String.join(", ", names));
        confirmation.requireConsent(this, question, deletions, noteCosts(deletions));
        // a missing permission refuses the whole command; a missing or busy group does not keep the other groups
        for (var name : names) PermissionCheck.require(kafka(), new DeleteGroup(name).permissions());
        var deleted = new ArrayList<String>();
        Exception firstFailure = null;
        for (var name : names) {
            try {
                var plan = Plan.of(new DeleteGroup(name));
                plan.check(kafka());
                var offsets = GroupOffsets.read(kafka(), name);
                OffsetBackups.saveThenRun(this, offsets, offsets.deletions(_ -> true), plan);
                deleted.add(name);
            } catch (ClientException | CommandException e) {
                if (firstFailure == null)
                    firstFailure = e instanceof ClientException refused ? SingleGroupCommand.explain(name, refused) : e;
            }
        }
        if (json) print(Json.object("deleted", deleted));
        else deleted.forEach(name -> out().println("deleted " + name));
        if (firstFailure != null) throw firstFailure;
        return ExitCode.OK;
    }
}
