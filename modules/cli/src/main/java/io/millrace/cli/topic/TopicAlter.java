package io.millrace.cli.topic;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.query.MinInSyncReplicasWarning;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.alter.TopicChange;
import io.millrace.client.cluster.ReplicaMove;
import io.millrace.client.config.TypedSettings;
import io.millrace.client.topic.AddPartitions;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.topic.TopicSpec;
import io.millrace.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic alter NAME`: changes a topic's configuration, adds partitions, and changes the number of
/// replicas.
@Command(
        name = "alter",
        description = "Change a topic's configuration, add partitions, or change the number of replicas.",
        footer = {
            "",
            "Everything is checked before the first change.",
            "Adding partitions moves keys, but not their existing records; --dry-run says what share of the keys.",
            "With --keep-order, it names the clients that the order cannot cover. See docs/develop/partitions.md.",
            "New replicas are copied in the background. With --wait, the command returns when they are in sync;",
            "it then gives up after --timeout, here a day by default, but the copying goes on.",
            "JSON: {\"name\",\"partitions\":{\"from\",\"to\"} or null,\"replicas\":{\"from\",\"to\"} or null,",
            "  \"keepOrder\",\"set\":{},\"unset\":[]}"
        })
final class TopicAlter extends AdminCommand {

    private static final Duration DEFAULT_WAIT = Duration.ofDays(1);
    private static final long POLL_INTERVAL_NS = Duration.ofSeconds(1).toNanos();

    @Parameters(paramLabel = "NAME", description = "Name of the topic.")
    private String name = "";

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "New number of partitions; must be larger than the current one.")
    private @Nullable Integer partitions;

    @Option(
            names = "--keep-order",
            negatable = true,
            description = "With --partitions: groups get every key in order, which needs a multiple of the current"
                    + " number; or give the order up. A topic with keys needs one of the two.")
    private @Nullable Boolean keepsOrder;

    @Option(
            names = {"-r", "--replicas", "--replication-factor"},
            paramLabel = "N",
            description = "New number of replicas of each partition.")
    private @Nullable Integer replicas;

    @Option(names = "--wait", description = "With --replicas: wait until the new replicas are in sync.")
    private boolean wait;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "Change a setting. May be repeated.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--unset", paramLabel = "KEY", description = "Reset a setting to its default. May be repeated.")
    private List<String> unset = new ArrayList<>();

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Override
    public void validate() throws CommandException {
        if (keepsOrder != null && partitions == null)
            throw CommandException.usage(
                    "--keep-order needs --partitions N",
                    "for every later growth, use --config partitions.keep.order=true");
        if (partitions == null && replicas == null && settings.isEmpty() && unset.isEmpty()) {
            throw CommandException.usage(
                    "nothing to change", "use --partitions N, --replicas N, --config KEY=VALUE or --unset KEY");
        }
        if (replicas != null && replicas < 1) throw CommandException.usage("--replicas must be at least 1");
        if (wait && replicas == null) throw CommandException.usage("--wait needs --replicas N");
    }

    @Override
    public int execute() throws Exception {
        var topic = TopicQueries.describe(kafka(), name);
        int before = topic.partitions().size();
        // with --replicas, this may complete an interrupted change
        if (partitions != null && (partitions < before || (partitions == before && replicas == null))) {
            throw CommandException.failed(
                    "topic " + name + " already has " + CountFormat.format(before, "partition")
                            + "; the number of partitions can only grow",
                    null);
        }
        var plain = TypedSettings.toPlain(ConfigResource.Type.TOPIC, name, settings);
        var config = new LinkedHashMap<String, @Nullable String>(plain);
        for (var setting : unset)
            if (config.put(setting, null) != null)
                throw CommandException.failed(setting + " is both set and unset", null);
        var plan = TopicChange.plan(kafka(), new TopicSpec(name, partitions, replicas, config), keepsOrder)
                .then(TypedSettings.warnings(ConfigResource.Type.TOPIC, name, settings));
        if (!dryRun.run(this, plan, confirmation)) return ExitCode.OK;
        if (wait) awaitReplicas(TopicQueries.partitions(TopicQueries.describe(kafka(), name), Set.of()));
        boolean isInOrder =
                plan.steps().stream().anyMatch(step -> step instanceof AddPartitions growth && growth.keepsOrder());
        print(plain, before, TopicMetadata.replicationFactor(topic), isInOrder);
        if (settings.containsKey(MinInSyncReplicasWarning.MIN_INSYNC_REPLICAS)
                || unset.contains(MinInSyncReplicasWarning.MIN_INSYNC_REPLICAS)) {
            MinInSyncReplicasWarning.warning(kafka(), topic, settings.get(MinInSyncReplicasWarning.MIN_INSYNC_REPLICAS))
                    .ifPresent(this::note);
        }
        return ExitCode.OK;
    }

    private void awaitReplicas(Set<TopicPartition> partitions) throws Exception {
        long deadlineNs =
                System.nanoTime() + connectionOptions.timeoutOr(DEFAULT_WAIT).toNanos();
        var reported = "";
        while (true) {
            var moves = ReplicaMove.among(kafka(), partitions);
            if (moves.isEmpty() && hasReplicas()) return;
            var progress = summary(moves);
            if (System.nanoTime() - deadlineNs > 0)
                throw CommandException.failed(
                        "the replicas of " + name + " are not complete yet: " + progress,
                        "the copying goes on; see: millrace topic describe " + shellWord(name));
            if (!progress.equals(reported)) note("waiting: " + progress);
            reported = progress;
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }

    /// The node that responds may not know yet that replicas are added.
    private boolean hasReplicas() throws Exception {
        return TopicQueries.describe(kafka(), name).partitions().stream()
                .allMatch(partition ->
                        Integer.valueOf(partition.replicaNodes().size()).equals(replicas));
    }

    private void print(Map<String, @Nullable String> set, int partitionsBefore, int replicasBefore, boolean isInOrder) {
        if (json) {
            print(Json.object(
                    "name",
                    name,
                    "partitions",
                    change(partitionsBefore, partitions),
                    "replicas",
                    change(replicasBefore, replicas),
                    "keepOrder",
                    isInOrder,
                    "set",
                    set,
                    "unset",
                    unset));
            return;
        }
        set.forEach((key, value) -> out().println(name + ": " + key + " = " + value));
        unset.forEach(key -> out().println(name + ": " + key + " is back to its default"));
        if (partitions != null)
            out().println(name + ": partitions " + partitionsBefore + " -> " + partitions
                    + (isInOrder ? ", in key order" : ""));
        if (replicas != null) out().println(name + ": replicas " + replicasBefore + " -> " + replicas);
    }

    private static @Nullable Object change(int before, @Nullable Integer after) {
        return after == null ? null : Json.object("from", before, "to", after);
    }

    /// What is left to copy, for example `3 partitions, the slowest copied to 35%`.
    static String summary(List<ReplicaMove> moves) {
        var partitions = CountFormat.format(moves.size(), "partition");
        return moves.stream()
                .map(ReplicaMove::copiedPercent)
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder())
                .map(percent -> partitions + ", the slowest copied to " + percent + "%")
                .orElse(partitions);
    }
}
