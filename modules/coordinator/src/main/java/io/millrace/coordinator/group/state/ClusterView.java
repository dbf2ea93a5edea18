package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.GroupSpec;
import io.millrace.model.Splits;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// An immutable snapshot of the cluster metadata that groups depend on.
public interface ClusterView {

    /// A cluster without topics.
    ClusterView EMPTY = new ClusterView() {
        @Override
        public long version() {
            return 0;
        }

        @Override
        public @Nullable Topic topic(String name) {
            return null;
        }

        @Override
        public @Nullable Topic topic(Uuid id) {
            return null;
        }

        @Override
        public @Nullable Topic shareableTopic(String name) {
            return null;
        }

        @Override
        public Collection<String> topicNames() {
            return List.of();
        }

        @Override
        public Times times(String group) {
            return Times.UNSET;
        }

        @Override
        public Times shareTimes(String group) {
            return Times.UNSET;
        }
    };

    /// Increases with every change of the cluster metadata.
    long version();

    @Nullable
    Topic topic(String name);

    @Nullable
    Topic topic(Uuid id);

    /// The topics that consumers may subscribe to, in no particular order.
    Collection<String> topicNames();

    /// The topic or view with this name, if share groups can consume it.
    @Nullable
    Topic shareableTopic(String name);

    /// The dynamic configuration of one consumer group (`consumer.*`).
    Times times(String group);

    /// The dynamic configuration of one share group (`share.*`).
    Times shareTimes(String group);

    /// The settings that are set for one group, by name.
    default Map<String, String> settings(String group) {
        return Map.of();
    }

    /// The group's `split.wait`.
    default boolean waitsAtSplits(String group) {
        return true;
    }

    /// Whether groups wait at the splits of a topic or view that are older than they are (`split.wait.groups`).
    default boolean holdsLaterGroups(Uuid topic) {
        return true;
    }

    /// Whether every running broker can pause the fetches of a group that waits at a split.
    default boolean pausesFetches() {
        return true;
    }

    /// An existing topic.
    ///
    /// @param isView whether it shows records of another topic, so that it may have some from before it was created
    record Topic(String name, Uuid id, GroupSpec.Topic spec, boolean isView, Splits splits) {

        /// The numbers of all its partitions.
        public Set<Integer> partitions() {
            return IntStream.range(0, spec.partitionCount()).boxed().collect(Collectors.toCollection(TreeSet::new));
        }
    }

    /// Times of a group in milliseconds; -1 where the group has no configuration of its own.
    ///
    /// @param sessionTimeoutMs     session timeout (`session.timeout.ms`)
    /// @param heartbeatIntervalMs  heartbeat interval (`heartbeat.interval.ms`)
    /// @param assignmentIntervalMs minimum time between two assignments (`assignment.interval.ms`)
    record Times(int sessionTimeoutMs, int heartbeatIntervalMs, int assignmentIntervalMs) {

        public static final Times UNSET = new Times(-1, -1, -1);
    }
}
