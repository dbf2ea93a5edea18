package io.millrace.cli.group;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.Confirmation;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DryRun;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.GroupDescription.Member;
import io.millrace.client.group.RemoveMembers;
import io.millrace.client.plan.Plan;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace group remove-members GROUP INSTANCE...`: removes members before their session times out.
@Command(
        name = "remove-members",
        description = "Remove crashed members from a group without waiting for their session timeout.",
        footer = {
            "",
            "Members without an instance name can only be removed with --all. Running members rejoin.",
            "Asks for confirmation; scripts use --yes.",
            "JSON: {\"group\",\"removed\":[{\"member\",\"instance\"}]}"
        })
final class GroupRemoveMembers extends SingleGroupCommand {

    @Parameters(index = "1..*", paramLabel = "INSTANCE", description = "Instance names (group.instance.id).")
    private Set<String> instances = new LinkedHashSet<>();

    @Option(names = "--all", description = "Remove all members.")
    private boolean all;

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public void validate() throws CommandException {
        if (instances.isEmpty() != all) {
            throw CommandException.usage(
                    "name the members to remove: INSTANCE..., or --all",
                    "see: millrace group describe " + shellWord(group));
        }
    }

    @Override
    void executeOnGroup() throws Exception {
        var description = GroupDescription.of(kafka(), group);
        if (description.isShared()) {
            throw CommandException.failed(
                    "members of a share group cannot be removed",
                    "it removes a member that has sent no heartbeat for share.session.timeout.ms");
        }
        var selected = all ? List.copyOf(description.members()) : selectMembers(description);
        if (selected.isEmpty()) throw CommandException.notFound("group " + group + " has no members", null);
        var question = "Remove %s from group %s?".formatted(CountFormat.format(selected.size(), "member"), group);
        if (!dryRun.run(this, Plan.of(new RemoveMembers(group, selected)), confirmation, question)) return;
        if (json) {
            var removed = selected.stream()
                    .map(member -> Json.object("member", member.memberId(), "instance", member.instanceId()))
                    .toList();
            print(Json.object("group", group, "removed", removed));
        } else {
            for (var member : selected)
                out().println("removed " + Objects.requireNonNullElse(member.instanceId(), member.memberId()));
        }
    }

    private List<Member> selectMembers(GroupDescription description) throws CommandException {
        var selected = new ArrayList<Member>();
        for (var instance : instances) {
            selected.add(description.members().stream()
                    .filter(member -> instance.equals(member.instanceId()))
                    .findAny()
                    .orElseThrow(() -> CommandException.notFound(
                            "group %s has no member with group.instance.id %s".formatted(group, instance),
                            "see: millrace group describe " + shellWord(group))));
        }
        return selected;
    }
}
