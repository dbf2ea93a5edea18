package io.millrace.cli.dlq;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.deadletter.DeadLetterScan;
import io.millrace.client.topic.TopicMetadata;
import java.time.Duration;
import org.apache.kafka.common.protocol.Errors;

/// Base class of the commands that read a dead-letter topic.
abstract class DlqCommand extends AdminCommand {

    /// A command reads to the end, however long that takes.
    private static final Duration UNLIMITED = Duration.ofDays(365);

    /// @throws CommandException if the topic does not exist
    DeadLetterScan scan(String topic) throws Exception {
        prepareCodecs();
        if (TopicMetadata.find(kafka(), topic, false).errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
            throw TopicQueries.notFound(
                    topic,
                    TopicQueries.topicNames(kafka()),
                    "that of a share group is created with its first dead letter; list them with: millrace dlq list");
        var limits = new DeadLetterScan.Limits(UNLIMITED, connectionOptions.timeout());
        return new DeadLetterScan(kafka(), TopicMetadata.require(kafka(), topic), limits);
    }
}
