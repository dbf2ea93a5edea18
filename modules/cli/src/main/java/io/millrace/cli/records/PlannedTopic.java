package io.millrace.cli.records;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.RequestSender;
import io.millrace.client.topic.TopicDefaults;
import io.millrace.config.TopicPolicy;
import io.millrace.config.TopicSettings;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/// A missing topic as the cluster would create it at its first use.
record PlannedTopic(String name, TopicDefaults defaults) {

    /// Empty if the cluster does not tell. The producer reports a refusal if it concerns the producer too.
    static Optional<PlannedTopic> find(RequestSender kafka, String name) throws Exception {
        try {
            return TopicDefaults.of(kafka, name).map(defaults -> new PlannedTopic(name, defaults));
        } catch (UnsupportedVersionException _) {
            return Optional.empty();
        }
    }

    /// False also if the cluster refuses to tell.
    static boolean isMissing(RequestSender kafka, String name) throws Exception {
        try {
            return TopicQueries.describeExisting(kafka, List.of(name)).isEmpty();
        } catch (ApiException e) {
            if (e instanceof RetriableException) throw e;
            return false; // the producer reports the refusal
        }
    }

    void requireDelays() throws CommandException {
        if (!TopicPolicy.of(defaults.settings()::get).allowsDelays())
            throw unfit(
                    ExitCode.FAILED,
                    "does not delay records",
                    "--config " + TopicSettings.DELIVERY_DELAY.name() + "=on");
    }

    void requirePartition(int partition, int exitCode) throws CommandException {
        if (partition >= defaults.partitions())
            throw unfit(exitCode, "has no partition " + partition, "--partitions " + (partition + 1L));
    }

    private CommandException unfit(int exitCode, String flaw, String options) {
        var message = "topic %s does not exist, and a new topic %s".formatted(name, flaw);
        return new CommandException(
                exitCode, message, "millrace topic create %s %s".formatted(shellWord(name), options));
    }
}
