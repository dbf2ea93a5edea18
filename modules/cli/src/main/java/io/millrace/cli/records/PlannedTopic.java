package io.millrace.cli.records;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.TopicQueries;
import io.millrace.config.TopicSettings;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;

/// A missing topic as the cluster would create it at its first use.
record PlannedTopic(String name, int partitions, Config config) {

    /// Creates nothing. Empty if the topic exists, or if the cluster would not create or describe it for this user.
    static Optional<PlannedTopic> find(Admin admin, String name) throws Exception {
        try {

            var trial = admin.createTopics(
                    List.of(new NewTopic(name, Optional.empty(), Optional.empty())),
                    new CreateTopicsOptions().validateOnly(true));
            return Optional.of(new PlannedTopic(
                    name, AdminCommand.await(trial.numPartitions(name)), AdminCommand.await(trial.config(name))));
        } catch (ApiException e) {
            if (e instanceof RetriableException) throw e;
            return Optional.empty(); // the producer reports the refusal if it concerns the producer too
        }
    }

    /// False also if the cluster refuses to tell.
    static boolean isMissing(Admin admin, String name) throws Exception {
        try {
            return TopicQueries.describeExisting(admin, List.of(name)).isEmpty();
        } catch (ApiException e) {
            if (e instanceof RetriableException) throw e;
            return false; // the producer reports the refusal
        }
    }

    void requireDelays() throws CommandException {
        var setting = config.get(TopicSettings.DELIVERY_DELAY.name());
        if (setting == null || !"on".equals(setting.value()))
            throw unfit(
                    ExitCode.FAILED,
                    "does not delay records",
                    "--config " + TopicSettings.DELIVERY_DELAY.name() + "=on");
    }

    void requirePartition(int partition, int exitCode) throws CommandException {
        if (partition >= partitions)
            throw unfit(exitCode, "has no partition " + partition, "--partitions " + (partition + 1L));
    }

    private CommandException unfit(int exitCode, String flaw, String options) {
        var message = "topic %s does not exist, and a new topic %s".formatted(name, flaw);
        return new CommandException(exitCode, message, "millrace topic create %s %s".formatted(name, options));
    }
}
