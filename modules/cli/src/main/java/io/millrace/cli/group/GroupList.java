package io.millrace.cli.group;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StateNames;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.TopicQueries;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ClassicGroupDescription;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.internals.Topic;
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
    public int execute(Admin admin) throws Exception {
        var options = new ListGroupsOptions().inGroupStates(states).withTypes(types);
        var groups = await(admin.listGroups(options).all()).stream()
                .sorted(Comparator.comparing(GroupListing::groupId))
                .toList();
        var members = memberCounts(admin, groups);
        var unavailable = unavailableGroups(admin);
        if (unavailable.isEmpty() || !groups.isEmpty()) printGroups(groups, members);
        if (unavailable.isPresent()) throw unavailable.get();
        return ExitCode.OK;
    }

    /// Groups are stored in the partitions of `__consumer_offsets`. ListGroups silently omits those whose
    /// partition has no leader, so report these partitions as an error.
    private static Optional<CommandException> unavailableGroups(Admin admin) throws Exception {
        var name = Topic.GROUP_METADATA_TOPIC_NAME;
        var partitions = TopicQueries.partitions(TopicQueries.describeExisting(admin, List.of(name)));
        long withoutLeader = partitions.stream()
                .filter(partition -> !TopicQueries.hasLeader(partition))
                .count();
        if (withoutLeader == 0) return Optional.empty();
        return Optional.of(new CommandException(
                ExitCode.FAILED,
                "some groups are unavailable: %d of %s of %s without a leader"
                        .formatted(withoutLeader, CountFormat.format(partitions.size(), "partition"), name),
                "start the nodes that have their replicas; see: millrace topic describe " + name));
    }

    private void printGroups(List<GroupListing> groups, Map<String, Integer> members) {
        if (json) {
            var listed = groups.stream()
                    .map(group -> Json.object(
                            "group", group.groupId(),
                            "state", state(group),
                            "type", type(group),
                            "protocol", group.protocol(),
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

    private static String state(GroupListing group) {
        return group.groupState().map(StateNames::format).orElse("unknown");
    }

    private static String type(GroupListing group) {
        return group.type().map(StateNames::format).orElse("classic");
    }

    /// The number of members by group id, without groups that were deleted in the meantime.
    private static Map<String, Integer> memberCounts(Admin admin, List<GroupListing> groups) throws Exception {
        var members = new HashMap<String, Integer>();
        var consumers = groupIds(
                groups,
                group -> group.isSimpleConsumerGroup() || group.protocol().equals("consumer"));
        var shares = groupIds(
                groups, group -> group.type().filter(GroupType.SHARE::equals).isPresent());
        var streams = groupIds(
                groups, group -> group.type().filter(GroupType.STREAMS::equals).isPresent());
        consumers.removeAll(shares);
        consumers.removeAll(streams);
        var others = groupIds(groups, _ -> true);
        others.removeAll(consumers);
        others.removeAll(shares);
        others.removeAll(streams);

        if (!consumers.isEmpty()) {
            countMembers(
                    admin.describeConsumerGroups(consumers).describedGroups(),
                    ConsumerGroupDescription::members,
                    members);
        }
        if (!shares.isEmpty()) {
            countMembers(admin.describeShareGroups(shares).describedGroups(), ShareGroupDescription::members, members);
        }
        if (!streams.isEmpty()) {
            countMembers(
                    admin.describeStreamsGroups(streams).describedGroups(), StreamsGroupDescription::members, members);
        }
        if (!others.isEmpty()) {
            countMembers(
                    admin.describeClassicGroups(others).describedGroups(), ClassicGroupDescription::members, members);
        }
        return members;
    }

    private static List<String> groupIds(List<GroupListing> groups, Predicate<GroupListing> filter) {
        return groups.stream()
                .filter(filter)
                .map(GroupListing::groupId)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static <D> void countMembers(
            Map<String, KafkaFuture<D>> descriptions, Function<D, Collection<?>> membersOf, Map<String, Integer> counts)
            throws Exception {
        for (var description : descriptions.entrySet()) {
            try {
                counts.put(
                        description.getKey(),
                        membersOf.apply(await(description.getValue())).size());
            } catch (ApiException _) {
                // Deleted, or not authorized: listed without a number of members.
            }
        }
    }
}
