package io.millrace.coordinator.group.offset;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.FindPositions;
import io.millrace.coordinator.group.state.GroupCommand.PositionQuery;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.FoundPositions;
import io.millrace.coordinator.group.state.GroupResponse.PositionsFound;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.TopicPartitions;
import io.millrace.model.retention.GroupPosition;
import io.millrace.model.statemachine.Decision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/// Decides how far groups have consumed topics, so that what they have consumed can be deleted.
///
/// A group consumes a topic if it has committed an offset in any of its partitions, or is a share group with state
/// there. In the other partitions it has consumed nothing. Offsets of open transactions do not count.
public final class GroupPositionRules {

    private GroupPositionRules() {}

    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            Map<String, Group> groups, FindPositions find) {
        var searches = new ArrayList<Search>();
        var byQuery = new HashMap<PositionQuery, Search>();
        var ofAllGroups = new HashMap<String, Search>();
        var ofAllShareGroups = new HashMap<Uuid, Search>();
        for (var query : find.queries()) {
            var search = new Search(query.topic(), query.skipsEmptyRange());
            var earlier = byQuery.putIfAbsent(query, search);
            searches.add(earlier == null ? search : earlier);
            if (earlier != null) continue;
            if (query.group() == null) {
                ofAllGroups.put(query.topic().topic(), search);
                ofAllShareGroups.put(query.topic().topicId(), search);
            } else {
                var group = groups.get(query.group());
                if (group != null) search.add(group);
            }
        }
        if (!ofAllGroups.isEmpty()) {
            for (var group : groups.values()) {
                if (group instanceof ShareGroup shareGroup) {
                    var topicIds = shareGroup.statePartitions().topics().keySet();
                    addTo(ofAllShareGroups, topicIds, group);
                } else {
                    var topics = group.offsets().committedTopics();
                    addTo(ofAllGroups, topics, group);
                }
            }
        }
        var found = new PositionsFound(searches.stream().map(Search::found).toList());
        return Decision.reply(find.token(), found);
    }

    /// Adds a group to the searches for its topics. Those of share groups are found by id: their names are not stored
    /// if the coordinator did not know them yet.
    private static <T> void addTo(Map<T, Search> searches, Set<T> topics, Group group) {
        for (var topic : topics) {
            var search = searches.get(topic);
            if (search != null) search.add(group);
        }
    }

    /// Collects the groups that consume one topic. Their order has no influence on the result.
    private record Search(
            TopicPartitions topic,
            boolean skipsEmptyRange,
            Map<Integer, GroupPosition> slowest,
            Map<String, Set<Integer>> shareGroups) {

        private Search(TopicPartitions topic, boolean skipsEmptyRange) {
            this(topic, skipsEmptyRange, new TreeMap<>(), new TreeMap<>());
        }

        private void add(Group group) {
            if (group instanceof ShareGroup shareGroup) addShareGroup(shareGroup);
            else addConsumers(group);
        }

        private void addConsumers(Group group) {
            var offsets = group.offsets().ofTopic(topic.topic());
            if (offsets.values().stream().noneMatch(offset -> offset.mayBelongTo(topic.topicId()))) return;
            for (int partition : topic.partitions()) {
                var offset = offsets.get(partition);
                long next = offset != null && offset.mayBelongTo(topic.topicId())
                        ? position(offset)
                        : GroupPosition.NOTHING_CONSUMED;
                add(partition, group.id(), next);
            }
        }

        private long position(CommittedOffset offset) {
            return skipsEmptyRange ? offset.empty().skip(offset.offset()) : offset.offset();
        }

        private void addShareGroup(ShareGroup group) {
            var state = group.statePartitions().topics().get(topic.topicId());
            if (state == null || state.isDeleting()) return;
            var withState = new TreeSet<Integer>();
            for (int partition : topic.partitions()) {
                if (state.partitions().contains(partition)) withState.add(partition);
                else add(partition, group.id(), GroupPosition.NOTHING_CONSUMED);
            }
            shareGroups.put(group.id(), withState);
        }

        private void add(int partition, String group, long offset) {
            slowest.merge(partition, new GroupPosition(group, offset), GroupPosition::slowerOf);
        }

        private FoundPositions found() {
            return new FoundPositions(slowest, shareGroups);
        }
    }
}
