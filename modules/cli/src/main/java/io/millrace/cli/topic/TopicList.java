package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.json.Json;
import io.millrace.wire.TopicOverviewField;
import java.util.ArrayList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace topic list`: lists the topics of the cluster.
@Command(
        name = "list",
        description = "List the topics with their numbers of partitions and replicas.",
        footer = {"", "JSON: {\"topics\":[{\"name\",\"id\",\"partitions\",\"replicas\",\"internal\",\"viewOf\"}]}"})
final class TopicList extends AdminCommand {

    @Option(names = "--internal", description = "Also list internal topics, such as __consumer_offsets.")
    private boolean internal;

    @Override
    public int execute() throws Exception {
        var topics = TopicMetadata.overview(kafka());
        var views = ViewDefinition.among(
                kafka(), topics.stream().map(topic -> topic.name()).toList());
        var table = views.isEmpty()
                ? new Table("TOPIC", "PARTITIONS", "REPLICAS")
                : new Table("TOPIC", "PARTITIONS", "REPLICAS", "VIEW OF");
        var documents = new ArrayList<Object>();
        for (var topic : topics) {
            if (topic.isInternal() && !internal) continue;
            int partitions = TopicOverviewField.partitionCount(topic);
            int replicas = TopicMetadata.replicationFactor(topic);
            var view = views.get(topic.name());
            var source = view == null ? null : view.source();
            documents.add(Json.object(
                    "name",
                    topic.name(),
                    "id",
                    topic.topicId().toString(),
                    "partitions",
                    partitions,
                    "replicas",
                    replicas,
                    "internal",
                    topic.isInternal(),
                    "viewOf",
                    source));
            if (views.isEmpty()) table.addRow(topic.name(), partitions, replicas);
            else table.addRow(topic.name(), partitions, replicas, source);
        }
        if (json) print(Json.object("topics", documents));
        else if (documents.isEmpty()) note("no topics yet; create one with: millrace topic create NAME");
        else print(table);
        return ExitCode.OK;
    }
}
