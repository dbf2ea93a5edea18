package io.millrace.cli.group;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StateNames;
import io.millrace.cli.command.Table;
import io.millrace.client.cluster.PartitionHealth;
import io.millrace.client.group.GroupCatalog;
import io.millrace.client.group.MemberCounts;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.json.Json;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace group list`: lists the groups of all coordinators.
@Command(
        name = "list",
        description = "List the groups with their state, type and number of members.",
        footer = {
            "",
            "Example: millrace group list --state empty,dead --type classic",
            "JSON: {\"groups\":[{\"group\",\"state\",\"type\",\"protocol\",\"members\"}]}"
        })
final class GroupList extends AdminCommand {

    @Option(
            names = "--state",
            split = ",",
            paramLabel = "STATE",
            converter = StateNames.GroupStateConverter.class,
            description = "Only groups in these states: stable, empty, ... (comma-separated).")
    private Set<GroupState> states = new LinkedHashSet<>();

    @Option(
            names = "--type",
            split = ",",
            paramLabel = "TYPE",
            converter = StateNames.GroupTypeConverter.class,
            description = "Only groups of this type: classic, consumer (the server assigns partitions), or share.")
    private Set<GroupType> types = new LinkedHashSet<>();

    @Override
    public int execute() throws Exception {
        var catalog = GroupCatalog.readComplete(kafka());
        var groups = catalog.groups().stream()
                .filter(group -> states.isEmpty() || states.contains(GroupState.parse(group.groupState())))
                .filter(group -> types.isEmpty() || types.contains(GroupType.parse(type(group))))
                .toList();
        var members = MemberCounts.of(kafka(), groups, catalog.coordinators());
        var unavailable = unavailableGroups();
        if (unavailable.isEmpty() || !groups.isEmpty()) printGroups(groups, members);
        if (unavailable.isPresent()) throw unavailable.get();
        return ExitCode.OK;
    }

    /// Groups are stored in the partitions of `__consumer_offsets`. ListGroups silently omits those whose
    /// partition has no leader, so report these partitions as an error.
    private Optional<CommandException> unavailableGroups() throws Exception {
        var name = Topic.GROUP_METADATA_TOPIC_NAME;
        var partitions = TopicMetadata.find(kafka(), name, false).partitions();
        long withoutLeader = PartitionHealth.ofMetadata(partitions).offline();
        if (withoutLeader == 0) return Optional.empty();
        return Optional.of(CommandException.failed(
                "some groups are unavailable: %d of %s of %s without a leader"
                        .formatted(withoutLeader, CountFormat.format(partitions.size(), "partition"), name),
                "start the nodes that have their replicas; see: millrace topic describe " + shellWord(name)));
    }

    private void printGroups(List<ListedGroup> groups, Map<String, Integer> members) {
        if (json) {
            var listed = groups.stream()
                    .map(group -> Json.object(
                            "group", group.groupId(),
                            "state", state(group),
                            "type", type(group),
                            "protocol", group.protocolType(),
                            "members", members.get(group.groupId())))
                    .toList();
            print(Json.object("groups", listed));
            return;
        }
        if (groups.isEmpty() && !(states.isEmpty() && types.isEmpty())) {
            noteWithCommand("no matching groups; list all with: millrace group list");
            return;
        }
        if (groups.isEmpty()) {
            noteWithCommand("no groups yet; create one with: millrace consume TOPIC --group NAME");
            return;
        }
        var table = new Table("GROUP", "STATE", "TYPE", "MEMBERS");
        groups.forEach(group -> table.addRow(group.groupId(), state(group), type(group), members.get(group.groupId())));
        print(table);
    }

    private static String state(ListedGroup group) {
        return SingleGroupCommand.formatState(group.groupState());
    }

    private static String type(ListedGroup group) {
        return group.groupType().isEmpty() ? "classic" : group.groupType().toLowerCase(Locale.ROOT);
    }
}
