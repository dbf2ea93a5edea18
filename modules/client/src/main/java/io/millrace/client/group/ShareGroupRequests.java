package io.millrace.client.group;

import static io.millrace.wire.operation.ShareCapacityOperation.SHARE_CAPACITY;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.CoordinatorRequests.Committed;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.client.group.GroupDescription.Coordination;
import io.millrace.client.group.GroupDescription.Member;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.EmptyRange;
import io.millrace.wire.DeletedUnreadField;
import io.millrace.wire.operation.ShareCapacityOperation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Requests for one share group to its coordinator. Share groups have no committed offsets, but an offset in each
/// partition before which all messages are finished.
public record ShareGroupRequests(RequestSender kafka, CoordinatorRequests coordinator) {

    /// How far the group is in a partition.
    ///
    /// @param lag the number of messages that are not finished; empty if it is not known
    public record Progress(Committed offset, Optional<Long> lag) {

        /// How many records were deleted unread; null if that is unknown.
        public @Nullable Long deletedUnread(long logStart, long highWatermark) {
            long ahead = deletedAhead(logStart, highWatermark);
            if (offset.deleted() != null) return offset.deleted().passed() + ahead;
            return ahead > 0 ? ahead : null;
        }

        /// Those that the group has not gone past yet. A share group may have finished some of the offsets.
        public long deletedAhead(long logStart, long highWatermark) {
            long ahead = logStart - offset.firstUnread();
            return Math.max(
                    0,
                    lag.map(unfinished -> Math.min(ahead, unfinished - (highWatermark - logStart)))
                            .orElse(ahead));
        }
    }

    /// The group with its members; empty if there is no such share group.
    public Optional<GroupDescription> describe() throws IOException, InterruptedException {
        if (isBeforeShareGroups()) return Optional.empty();
        var response = coordinator.sendIfSupported(
                kafka,
                Call.of(new ShareGroupDescribeRequestData().setGroupIds(List.of(coordinator.group()))),
                each -> Errors.forCode(each.groups().getFirst().errorCode()));
        if (response.isEmpty()) return Optional.empty();
        var described = response.get().groups().getFirst();
        var code = Errors.forCode(described.errorCode());
        if (code == Errors.GROUP_ID_NOT_FOUND) return Optional.empty();
        if (code != Errors.NONE) throw coordinator.refusal(code, Optional.ofNullable(described.errorMessage()));
        var subscribed = new TreeSet<String>();
        var members = new ArrayList<Member>();
        for (var member : described.members()) {
            subscribed.addAll(member.subscribedTopicNames());
            var partitions = new TreeMap<String, Set<Integer>>();
            for (var topic : member.assignment().topicPartitions())
                partitions.put(topic.topicName(), new TreeSet<>(topic.partitions()));
            members.add(new Member(
                    member.memberId(), member.clientId(), member.clientHost(), member.memberEpoch(), partitions));
        }
        var coordination =
                new Coordination(coordinator.node(), "", described.groupEpoch(), described.assignmentEpoch());
        return Optional.of(
                new GroupDescription(described.groupState(), "share", members, subscribed, coordination, List.of()));
    }

    /// How far the group is, by topic and partition, where it has begun. Empty if there is no such share group.
    public Map<String, Map<Integer, Progress>> progress() throws IOException, InterruptedException {
        var progress = new TreeMap<String, Map<Integer, Progress>>();
        if (isBeforeShareGroups()) return progress;
        var wanted = new DescribeShareGroupOffsetsRequestGroup()
                .setGroupId(coordinator.group())
                .setTopics(null);
        var response = coordinator.send(
                kafka,
                Call.of(new DescribeShareGroupOffsetsRequestData().setGroups(List.of(wanted))),
                each -> Errors.forCode(each.groups().getFirst().errorCode()));
        var group = response.groups().getFirst();
        if (group.errorCode() != Errors.NONE.code())
            throw coordinator.refusal(Errors.forCode(group.errorCode()), Optional.ofNullable(group.errorMessage()));
        for (var topic : group.topics()) {
            var partitions = new TreeMap<Integer, Progress>();
            for (var partition : topic.partitions()) {
                if (partition.startOffset() < 0) continue;
                var lag = Optional.of(partition.lag()).filter(known -> known >= 0);
                partitions.put(
                        partition.partitionIndex(),
                        new Progress(
                                new Committed(
                                        partition.startOffset(),
                                        "",
                                        partition.leaderEpoch(),
                                        DeletedUnreadField.read(partition).orElse(null),
                                        EmptyRange.NONE),
                                lag));
            }
            if (!partitions.isEmpty()) progress.put(topic.topicName(), partitions);
        }
        return progress;
    }

    /// Changes nothing. Nodes of older releases refuse nothing.
    ///
    /// @throws ClientException if the cluster's budgets do not let the group begin in so many further partitions
    public void requireCapacity(int partitions) throws IOException, InterruptedException {
        if (partitions <= 0 || isBeforeShareGroups()) return;
        var request = SHARE_CAPACITY.request(new ShareCapacityOperation.Question(coordinator.group(), partitions));
        var response = coordinator.sendIfSupported(
                kafka,
                Call.of(request),
                each -> Errors.forCode(each.groups().getFirst().errorCode()));
        if (response.isEmpty()) return;
        var group = response.get().groups().getFirst();
        // the change itself reports the other errors
        if (group.errorCode() == Errors.POLICY_VIOLATION.code())
            throw coordinator.refusal(Errors.POLICY_VIOLATION, Optional.ofNullable(group.errorMessage()));
    }

    /// Deletes the offsets in all partitions of these topics.
    public void deleteOffsets(Collection<String> topics) throws IOException, InterruptedException {
        var call = Call.of(new DeleteShareGroupOffsetsRequestData()
                .setGroupId(coordinator.group())
                .setTopics(topics.stream()
                        .map(topic -> new DeleteShareGroupOffsetsRequestTopic().setTopicName(topic))
                        .toList()));
        var response = coordinator.send(kafka, call, each -> Errors.forCode(each.errorCode()));
        if (response.errorCode() != Errors.NONE.code())
            throw coordinator.refusal(
                    Errors.forCode(response.errorCode()), Optional.ofNullable(response.errorMessage()));
        for (var topic : response.responses())
            if (topic.errorCode() != Errors.NONE.code())
                throw ClientException.refused(
                        Errors.forCode(topic.errorCode()),
                        Optional.ofNullable(topic.errorMessage()),
                        Subject.topic(topic.topicName()));
    }

    /// Only a client inside a node knows the feature level.
    private boolean isBeforeShareGroups() {
        return kafka.localImage()
                .filter(image -> !image.level().includes(ClusterLevel.SHARE_GROUPS))
                .isPresent();
    }
}
