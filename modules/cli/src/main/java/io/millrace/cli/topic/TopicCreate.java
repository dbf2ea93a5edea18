package io.millrace.cli.topic;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.MinInSyncReplicasWarning;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.ClientException;
import io.millrace.client.topic.CreateTopics;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.topic.TopicSpec;
import io.millrace.json.Json;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic create NAME`: creates a topic and waits until all its partitions have a leader.
@Command(
        name = "create",
        description = "Create a topic, and wait until every partition has a leader.",
        footer = {
            "",
            "Example: millrace topic create orders --partitions 6 --config retention.ms=7d",
            "JSON: {\"name\",\"id\",\"partitions\",\"replicas\",\"created\"}"
        })
final class TopicCreate extends AdminCommand {

    private static final long POLL_INTERVAL_NS = Duration.ofMillis(20).toNanos();

    @Parameters(paramLabel = "NAME", description = "Name of the topic.")
    private String name = "";

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "Default: the cluster's num.partitions.")
    private @Nullable Integer partitions;

    @Option(
            names = {"-r", "--replicas"},
            paramLabel = "N",
            description = "Default: the cluster's default.replication.factor.")
    private @Nullable Short replicas;

    @Option(names = "--replication-factor", hidden = true, description = "The name of --replicas in Kafka's own tools.")
    void replicationFactor(@Nullable Short factor) {
        if (factor != null) replicas = factor;
    }

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "A setting of the topic. May be repeated.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--if-not-exists", description = "Succeed without changing anything if the topic exists.")
    private boolean ifNotExists;

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public void validate() throws CommandException {
        if (partitions != null && partitions < 1) throw CommandException.usage("--partitions must be at least 1");
        if (replicas != null && replicas < 1) throw CommandException.usage("--replicas must be at least 1");
    }

    @Override
    public int execute() throws Exception {
        var topic = new TopicSpec(name, partitions, replicas == null ? null : replicas.intValue(), settings);
        boolean created = true;
        try {
            if (!dryRun.run(this, CreateTopics.plan(topic))) return ExitCode.OK;
        } catch (ClientException e) {
            if (!e.is(Errors.TOPIC_ALREADY_EXISTS)) throw e;
            if (!ifNotExists) {
                var hint = "see it with: millrace topic describe " + shellWord(name) + "   (or add --if-not-exists)";
                throw CommandException.failed("topic " + name + " exists already", hint, e);
            }
            created = false;
        }
        var description = awaitLeaders();
        int count = description.partitions().size();
        if (json) {
            print(Json.object(
                    "name", name,
                    "id", description.topicId().toString(),
                    "partitions", count,
                    "replicas", TopicMetadata.replicationFactor(description),
                    "created", created));
        } else {
            out().println("%s %s: %s, %s"
                    .formatted(
                            created ? "created" : "exists, not changed:",
                            name,
                            CountFormat.format(count, "partition"),
                            CountFormat.format(TopicMetadata.replicationFactor(description), "replica")));
        }
        var minInSync = created ? settings.get(MinInSyncReplicasWarning.MIN_INSYNC_REPLICAS) : null;
        MinInSyncReplicasWarning.warning(kafka(), description, minInSync).ifPresent(this::note);
        return ExitCode.OK;
    }

    /// Waits until all partitions have a leader, so that the next command can produce. Brokers apply new
    /// metadata later than the controller.
    private MetadataResponseTopic awaitLeaders() throws Exception {
        long deadlineNs = System.nanoTime() + connectionOptions.timeout().toNanos();
        while (true) {
            var topics = TopicQueries.describeExisting(kafka(), List.of(name));
            if (!topics.isEmpty() && topics.getFirst().partitions().stream().allMatch(TopicMetadata::hasLeader)) {
                return topics.getFirst();
            }
            if (System.nanoTime() - deadlineNs > 0) {
                var message = "topic " + name + " exists, but some of its partitions have no leader after "
                        + DurationFormat.formatSeconds(connectionOptions.timeout());
                throw new CommandException(
                        ExitCode.UNREACHABLE, message, "see: millrace topic describe " + shellWord(name));
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }
    }
}
