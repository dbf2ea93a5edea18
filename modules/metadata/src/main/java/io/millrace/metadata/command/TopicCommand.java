package io.millrace.metadata.command;

import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.model.Split;
import io.millrace.model.access.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A request to the controller to create or delete topics, or to add partitions.
public sealed interface TopicCommand extends ControllerCommand {

    /// Creates topics. Response: [ControllerResponse.TopicsCreated], one item per topic.
    ///
    /// @param defaults     for topics that do not specify partitions or replication factor
    /// @param seed         any number; determines the node that gets the first partition
    /// @param validateOnly return the result without creating the topics
    record CreateTopics(List<NewTopic> topics, CreationDefaults defaults, int seed, boolean validateOnly)
            implements TopicCommand {

        public CreateTopics {
            topics = List.copyOf(topics);
        }
    }

    /// @param id                a new random id
    /// @param partitions        1 or more; -1 for the cluster's default, or if `assignments` is set
    /// @param replicationFactor 1 or more; -1 for the cluster's default, or if `assignments` is set
    /// @param assignments       the replicas of each partition; empty when the controller places them
    record NewTopic(
            String name,
            Uuid id,
            int partitions,
            int replicationFactor,
            List<Assignment> assignments,
            List<ConfigEntry> configs) {

        public NewTopic {
            assignments = List.copyOf(assignments);
            configs = List.copyOf(configs);
        }

        /// The entries of `configs` that say who creates a view. They are not stored as settings.
        public static final String CREATOR = "view.creator";

        public static final String CREATOR_HOST = "view.creator.host";

        /// The same view with its creator, whatever the client has sent as such. Needs
        /// [io.millrace.metadata.image.ClusterLevel#PROVENANCE].
        public NewTopic withCreator(Client creator) {
            var all = new ArrayList<>(configs);
            all.add(new ConfigEntry(CREATOR, creator.principal()));
            all.add(new ConfigEntry(CREATOR_HOST, creator.host()));
            return new NewTopic(name, id, partitions, replicationFactor, assignments, all);
        }

        public Optional<Client> creator() {
            var host = Objects.requireNonNullElse(setting(CREATOR_HOST), "");
            return Optional.ofNullable(setting(CREATOR)).map(principal -> new Client(principal, host));
        }

        /// The value of a setting, or null. If the client repeats a setting, the last one counts, as in Kafka.
        public @Nullable String setting(String setting) {
            String value = null;
            for (var config : configs) if (config.name().equals(setting)) value = config.value();
            return value;
        }
    }

    /// @param replicas node ids, the preferred leader first
    record Assignment(int partition, List<Integer> replicas) {

        public Assignment {
            replicas = List.copyOf(replicas);
        }
    }

    /// @param partitions        the default number of partitions
    /// @param replicationFactor the default replication factor; -1 for the number of nodes, at most 3
    record CreationDefaults(int partitions, int replicationFactor) {}

    /// Adds sources to a dead-letter topic, before a node writes their dead letters. Response:
    /// [ControllerResponse.Done], or [ControllerResponse.Refused].
    ///
    /// @param creation of this one topic, if it does not exist; null if it is not to be created
    record AddDeadLetterSources(
            String topic,
            List<DeadLetterSource> sources,
            @Nullable CreateTopics creation) implements TopicCommand {
        public AddDeadLetterSources {
            sources = List.copyOf(sources);
        }
    }

    /// The leader has read a partition of a dead-letter topic that the cluster has not created. Response:
    /// [ControllerResponse.Done].
    ///
    /// @param claimed the topics that the headers of its dead letters name
    record ReportScannedDeadLetters(Uuid topic, int partition, List<String> claimed) implements TopicCommand {
        public ReportScannedDeadLetters {
            claimed = List.copyOf(claimed);
        }
    }

    /// Creates one of the [io.millrace.metadata.image.ReservedTopics]. A reserved topic of that name stays if it
    /// has the same source, and is replaced otherwise. Response: [ControllerResponse.Done], or a refusal.
    ///
    /// @param creation of this one topic
    record ReserveTopic(CreateTopics creation) implements TopicCommand {}

    /// Gives a reserved topic its records and its leaders. The responses are those of [ReserveTopic].
    ///
    /// @param source builds an image with this topic: its leader epochs, remote logs and sources of dead letters
    record FillTopic(Uuid topic, List<MetadataRecord> source) implements TopicCommand {

        public FillTopic {
            source = List.copyOf(source);
        }
    }

    /// Deletes topics. Response: [ControllerResponse.TopicsDeleted], one item per topic.
    record DeleteTopics(List<TopicRef> topics) implements TopicCommand {

        public DeleteTopics {
            topics = List.copyOf(topics);
        }
    }

    /// A topic by name or id, as in a client's request.
    sealed interface TopicRef {

        record ByName(String name) implements TopicRef {}

        record ById(Uuid id) implements TopicRef {}
    }

    /// Adds partitions to topics. Response: [ControllerResponse.PartitionsCreated], one item per topic.
    record CreatePartitions(List<NewPartitions> topics, int seed, boolean validateOnly) implements TopicCommand {

        public CreatePartitions {
            topics = List.copyOf(topics);
        }
    }

    /// @param count       the new total number of partitions
    /// @param assignments the replicas of each new partition; null when the controller places them
    /// @param asksForOrder whether the topic is to grow in key order, whatever its settings say
    record NewPartitions(String topic, int count, @Nullable List<List<Integer>> assignments, boolean asksForOrder) {

        public NewPartitions {
            assignments = assignments == null ? null : List.copyOf(assignments);
        }

        public NewPartitions(String topic, int count, @Nullable List<List<Integer>> assignments) {
            this(topic, count, assignments, false);
        }

        /// Whether the request or the topic asks for a growth in key order.
        public boolean keepsOrder(ClusterImage image) {
            return asksForOrder || image.ownPolicy(topic).keepsOrder();
        }
    }

    /// The leader of a parent replaces its split by the next version. Response: [ControllerResponse.Done], or a
    /// refusal if the leader or the split has changed.
    record ChangeSplit(Uuid topic, int leaderEpoch, Split next) implements TopicCommand {}
}
