package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.NodeAccessSettings;
import io.millrace.client.ClientException;
import io.millrace.client.cluster.RaiseLevel;
import io.millrace.client.config.ClusterFeatures;
import io.millrace.client.config.ClusterFeatures.ClusterLevels;
import io.millrace.client.plan.Plan;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace cluster upgrade`: allows what only the new release can do, after all nodes were restarted with it.
@Command(
        name = "upgrade",
        description = "Finish an upgrade: allow what only the new release can do.",
        footer = {
            "",
            "Run it when all nodes run the new release. Until then, each can return to the old one.",
            "Refused while a node runs an older release or is down. Nothing is interrupted.",
            "JSON: {\"from\",\"to\",\"changes\":[],\"dryRun\"}"
        })
final class ClusterUpgrade extends AdminCommand {

    /// What each feature level adds to the one before it, from level 2 on.
    private static final List<String> CHANGES = List.of(
            "partitions can be moved to other nodes while they are in use",
            "clients can log in as users, and nodes connect to each other only with encryption; there can "
                    + "be ACLs and quotas",
            "programs can log in with delegation tokens, and topics can have disk quotas",
            "nodes can keep partitions in several log directories",
            "consumers can share partitions in share groups",
            "topics can have views, which show the records whose headers match a filter",
            "records can be delayed: consumers get them after a time, or at a time",
            "a new partition with one copy gets another node if its node fails before the first record",
            "share groups can consume views",
            "every node can take part in the recovery of a lost quorum; permissions for copies follow their sources",
            "queues work over HTTP, look at their whole backlog, and get their own dead letters back",
            "topics can keep their records in an object store",
            "links copy topics from other clusters and from RabbitMQ",
            "leaders push records to their followers",
            "Kafka Streams applications can use streams groups",
            "restarted replicas lead only after their logs were compared; unclean.leader.election.enable takes effect",
            "backups restore transactions whole and have delayed records, and deleted topics can be restored",
            "links resolve their start to offsets and move share groups whole; in active-active, groups of the same name share their offsets",
            "idle partitions go dormant, and nodes can be dedicated controllers or brokers",
            "sick nodes are demoted, and a node that is cut off from the quorum sends clients elsewhere",
            "restores and full outages are recorded, and leader epochs never go back for running clients",
            "deletions can be undone while applications run, and cluster files own what they declare",
            "topics can get more partitions while every key stays in order, and can declare their partitioner",
            "a grown topic can choose which groups wait, and stopped groups read a re-created topic from its start",
            "voters that return from a snapshot never take the newer backups in an object store for old ones; "
                    + "access control can be turned on without a restart; "
                    + "queues can be paused, and retention waits for their unfinished jobs");

    private static final int UNCLEAN_ELECTIONS_LEVEL = 17;

    /// What the nodes support if they run the release of this command.
    static final int HIGHEST_LEVEL = CHANGES.size() + 1;

    private static final String RESTART_ADVICE =
            "restart all nodes with the new release, one after the other; then run this again";

    @Option(names = "--dry-run", description = "Only say what would change, and whether all nodes are ready.")
    private boolean dryRun;

    @Override
    public int execute() throws Exception {
        var levels = ClusterFeatures.describe(kafka()).clusterLevels();
        if (isOlderRelease(levels))
            throw CommandException.failed("the node that responded runs an older release", RESTART_ADVICE);
        int from = levels.orElseThrow().current();
        int to = levels.get().supported();
        var changes = new ArrayList<String>();
        for (int level = from + 1; level <= to; level++) changes.add(change(level));
        if (from < ClusterFeatures.ACCESS_CONTROL_LEVEL && to >= ClusterFeatures.ACCESS_CONTROL_LEVEL) {
            var accessControl = AccessControlStart.describe(NodeAccessSettings.read(kafka()));
            if (!accessControl.isEmpty()) changes.add(accessControl);
        }
        if (from < UNCLEAN_ELECTIONS_LEVEL && to >= UNCLEAN_ELECTIONS_LEVEL)
            changes.addAll(UncleanElectionStart.describe(kafka()));
        if (levels.get().canRise()) raise(Plan.of(new RaiseLevel(to)));
        if (json) print(Json.object("from", from, "to", to, "changes", changes, "dryRun", dryRun));
        else printText(from, to, changes);
        return ExitCode.OK;
    }

    /// Whether the node that responded runs an older release than this command, so that it cannot finish the upgrade.
    static boolean isOlderRelease(Optional<ClusterLevels> levels) {
        return levels.isEmpty() || levels.get().supported() < HIGHEST_LEVEL;
    }

    private void raise(Plan plan) throws Exception {
        try {
            if (dryRun) plan.check(kafka());
            else plan.run(kafka());
        } catch (ClientException | UnsupportedVersionException e) {
            if (e instanceof ClientException refused && !refused.is(Errors.UNSUPPORTED_VERSION)) throw e;
            throw CommandException.failed("a node runs an older release", RESTART_ADVICE, e);
        }
    }

    private static String change(int level) {
        return level - 2 < CHANGES.size()
                ? CHANGES.get(level - 2)
                : "feature level " + level + ", which a newer release describes";
    }

    private void printText(int from, int to, List<String> changes) {
        if (from == to) {
            out().println("nothing to do: the cluster has feature level " + to + ", the highest of its release");
            return;
        }
        out().println((dryRun ? "would raise" : "raised") + " the feature level from " + from + " to " + to + ":");
        changes.forEach(change -> out().println("  " + change));
        out().println(
                        dryRun
                                ? "all nodes are ready; afterwards none can return to an older release"
                                : "nodes cannot return to an older release any more");
    }
}
