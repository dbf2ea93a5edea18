package io.millrace.cli.group;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.GroupOffsets;
import io.millrace.cli.query.GroupQueries;
import io.millrace.client.offset.OffsetMove;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace group delete GROUP...`: deletes groups without members, with their committed offsets.
@Command(
        name = "delete",
        description = "Delete groups that have no members, with their committed offsets.",
        footer = {
            "",
            "Asks for confirmation; scripts use --yes. To restore the offsets: group reset-offsets GROUP --undo.",
            "JSON: {\"deleted\":[]}"
        })
final class GroupDelete extends AdminCommand {

    @Parameters(paramLabel = "GROUP", arity = "1..*", description = "Names of the groups.")
    private List<String> names = new ArrayList<>();

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Override
    public int execute(Admin admin) throws Exception {
        confirmation.require(
                context(), "Delete group %s with its committed offsets?".formatted(String.join(", ", names)));
        var deleted = new ArrayList<String>();
        CommandException firstFailure = null;
        for (var name : names) {
            try {
                delete(admin, name);
                deleted.add(name);
            } catch (CommandException failure) {
                if (firstFailure == null) firstFailure = failure;
            }
        }
        if (json) print(Json.object("deleted", deleted));
        else deleted.forEach(name -> out().println("deleted " + name));
        if (firstFailure != null) throw firstFailure;
        return ExitCode.OK;
    }

    private void delete(Admin admin, String name) throws Exception {
        var type = GroupQueries.describe(admin, name).type();
        var deletions = new ArrayList<OffsetMove>();
        GroupOffsets.of(admin, name, type)
                .committed()
                .forEach((partition, committed) -> deletions.add(new OffsetMove(partition, committed, null)));
        OffsetBackups.Change change =
                () -> await(admin.deleteConsumerGroups(List.of(name)).all());
        try {
            if (deletions.isEmpty()) change.apply();
            else OffsetBackups.of(admin, context(), name).saveThenApply(type, deletions, change);
        } catch (GroupIdNotFoundException _) {
            throw GroupQueries.notFound(name);
        } catch (GroupNotEmptyException e) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "group " + name + " has members",
                    "stop them first; see: millrace group describe " + name,
                    e);
        }
    }
}
