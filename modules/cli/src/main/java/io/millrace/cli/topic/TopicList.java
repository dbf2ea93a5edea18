package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.TopicQueries;
import io.millrace.cli.query.TopicViews;
import io.millrace.json.Json;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.jspecify.annotations.Nullable;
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
    public int execute(Admin admin) throws Exception {
        var names = await(
                admin.listTopics(new ListTopicsOptions().listInternal(internal)).names());
        var topics = TopicQueries.describeExisting(admin, names);
        var views = TopicViews.find(
                admin, topics.stream().map(TopicDescription::name).toList());
        if (json) {
            var listed = topics.stream()
                    .map(topic -> Json.object(
                            "name", topic.name(),
                            "id", topic.topicId().toString(),
                            "partitions", topic.partitions().size(),
                            "replicas", TopicQueries.replicationFactor(topic),
                            "internal", topic.isInternal(),
                            "viewOf", source(views, topic)))
                    .toList();
            print(Json.object("topics", listed));
            return ExitCode.OK;
        }
        if (topics.isEmpty()) {
            note("no topics yet; create one with: millrace topic create NAME");
            return ExitCode.OK;
        }
        print(views.isEmpty() ? table(topics) : tableWithViews(topics, views));
        return ExitCode.OK;
    }

    private static Table table(List<TopicDescription> topics) {
        var table = new Table("TOPIC", "PARTITIONS", "REPLICAS");
        topics.forEach(
                topic -> table.addRow(topic.name(), topic.partitions().size(), TopicQueries.replicationFactor(topic)));
        return table;
    }

    private static Table tableWithViews(List<TopicDescription> topics, Map<String, TopicViews.Definition> views) {
        var table = new Table("TOPIC", "PARTITIONS", "REPLICAS", "VIEW OF");
        topics.forEach(topic -> table.addRow(
                topic.name(), topic.partitions().size(), TopicQueries.replicationFactor(topic), source(views, topic)));
        return table;
    }

    /// Null if the topic is not a view.
    private static @Nullable String source(Map<String, TopicViews.Definition> views, TopicDescription topic) {
        var view = views.get(topic.name());
        return view == null ? null : view.source();
    }
}
