package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.NodeRequests;
import io.millrace.client.cluster.RecoverPartitions;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.EligibleLeaders;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;

/// `millrace topic recover-partition --all`: shows and recovers all partitions that have no leader.
final class OfflinePartitions {

    private final AdminCommand command;

    OfflinePartitions(AdminCommand command) {
        this.command = command;
    }

    /// Recovers only the partitions that the user has seen, although more may lose their leader meanwhile.
    ///
    /// @return the exit code
    int recover(DryRun dryRun, LossConfirmation confirmation) throws Exception {
        var offline = TopicMetadata.partitions(TopicMetadata.all(command.kafka()));
        offline.values().removeIf(TopicMetadata::hasLeader);
        if (!offline.isEmpty()) {
            if (!command.json) print(offline);
            var plan = Plan.of(new RecoverPartitions(List.copyOf(offline.keySet())));
            var question =
                    "If the nodes under COMPLETE can be restarted, nothing is lost. Give up the records that only stopped nodes have?";
            if (!dryRun.confirm(command, plan, confirmation, question)) return ExitCode.OK;
            plan.runChecked(command.kafka());
        }
        if (command.json) printJson(offline.keySet());
        else if (offline.isEmpty()) command.out().println("every partition has a leader: there is nothing to recover");
        else command.out().println("recovered " + CountFormat.format(offline.size(), "partition"));
        return ExitCode.OK;
    }

    private void print(Map<TopicPartition, MetadataResponsePartition> offline) throws Exception {
        var live = NodeRequests.unfencedNodes(command.kafka());
        var eligible = EligibleLeaders.of(
                command.kafka(), PartitionOffsets.byTopic(offline.keySet()).keySet());
        var table = new Table("PARTITION", "REPLICAS", "COMPLETE", "UP", "KEEPS");
        offline.forEach((partition, state) -> {
            var replicas = state.replicaNodes();
            var up = replicas.stream().filter(live::contains).toList();
            table.addRow(
                    partition.toString(),
                    TopicQueries.formatIds(replicas),
                    TopicQueries.formatIds(eligible.getOrDefault(partition, List.of())),
                    TopicQueries.formatIds(up),
                    up.isEmpty() ? "nothing" : "what the largest replica that is up has");
        });
        command.print(table);
    }

    private void printJson(Set<TopicPartition> recovered) throws Exception {
        var partitions = TopicMetadata.partitions(TopicMetadata.all(command.kafka()));
        partitions.keySet().retainAll(recovered);
        var objects = new ArrayList<Object>();
        partitions.forEach((partition, state) -> objects.add(Json.object(
                "topic", partition.topic(),
                "partition", partition.partition(),
                "leader", state.leaderId() < 0 ? null : state.leaderId())));
        command.print(Json.object("partitions", objects));
    }
}
