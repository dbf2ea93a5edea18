package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.command.ProgressNotes;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.activity.ClientList;
import io.millrace.client.activity.NodeSurvey;
import io.millrace.client.topic.TopicDeletion;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.json.Json;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.ClientReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic delete NAME...`: deletes topics with all their records and views.
@Command(
        name = "delete",
        description = "Delete topics with all their records and views.",
        footer = {"", "Asks before a loss; scripts use --allow-loss.", "JSON: {\"deleted\":[]}"})
final class TopicDelete extends AdminCommand {

    private static final int MAX_NAMED_PRODUCERS = 3;

    @Parameters(paramLabel = "NAME", arity = "1..*", description = "Names of the topics.")
    private List<String> names = new ArrayList<>();

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Option(names = "--if-exists", description = "Succeed when a topic does not exist.")
    private boolean ifExists;

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public int execute() throws Exception {
        var topics = TopicQueries.describeExisting(kafka(), names);
        var existing = topics.stream().map(MetadataResponseTopic::name).toList();
        if (!ifExists) {
            for (var name : names) {
                if (!existing.contains(name)) throw TopicQueries.notFound(name, TopicQueries.topicNames(kafka()));
            }
        }
        if (existing.isEmpty()) {
            if (json) print(Json.object("deleted", existing));
            else note("nothing to delete");
            return ExitCode.OK;
        }
        var views = ViewDefinition.all(kafka());
        var deletion = TopicDeletion.of(existing, views);
        var question = question(topics, deletion.views().keySet());
        warnOfProducers(existing);
        var ids = topics.stream().map(MetadataResponseTopic::topicId).toList();
        if (!dryRun.confirm(this, deletion.plan(), confirmation, question)) return ExitCode.OK;
        confirmation.requireUnchanged(ids, () -> idsOf(existing));
        // with a history in an object store, the cluster first uploads the last records
        try (var _ = new ProgressNotes(this, () -> "waiting for the deletion")) {
            deletion.step().run(kafka(), warning -> note("warning: " + warning));
        }
        if (json) {
            print(deletion.toJson());
        } else {
            existing.forEach(name -> out().println("deleted " + name));
            deletion.views()
                    .forEach((name, view) -> out().println("deleted %s, a view of %s".formatted(name, view.source())));
        }
        return ExitCode.OK;
    }

    /// A producer asks for its topic again and again, and that creates it. Other commands are left out: they have
    /// the identity of this command, so they seem connected also after they have ended.
    private void warnOfProducers(List<String> topics) throws Exception {
        List<ClientReport> clients;
        try {
            var query = ClientQuery.of("", topics.size() == 1 ? topics.getFirst() : "");
            clients = ClientList.of(new NodeSurvey(kafka()), query).connected().clients();
        } catch (IOException | UnsupportedVersionException _) {
            return; // the deletion does not depend on a cluster that tells who its clients are
        }
        for (var topic : topics) {
            var producers = clients.stream()
                    .filter(client -> client.names().writes().contains(topic))
                    .map(ClientReport::identity)
                    .filter(client -> !client.clientId().equals(ClientIdentity.COMMAND_LINE_ID))
                    .map(client -> client.clientId() + " at " + client.address())
                    .limit(MAX_NAMED_PRODUCERS)
                    .toList();
            if (producers.isEmpty()) continue;
            note("warning: producers of %s are connected: %s".formatted(topic, String.join(", ", producers)));
            note("  with auto.create.topics.enable, they create the topic again, with default settings");
        }
    }

    private List<Uuid> idsOf(List<String> topics) throws Exception {
        var ids = new ArrayList<Uuid>();
        for (var topic : topics)
            ids.add(TopicMetadata.find(kafka(), topic, false).topicId());
        return ids;
    }

    /// @param viewsOfThem other views, which are deleted with the topics
    private static String question(List<MetadataResponseTopic> topics, Set<String> viewsOfThem) {
        int partitions =
                topics.stream().mapToInt(topic -> topic.partitions().size()).sum();

        return "Delete %s (%s)%s?"
                .formatted(
                        topics.stream().map(MetadataResponseTopic::name).collect(Collectors.joining(", ")),
                        CountFormat.format(partitions, "partition"),
                        viewsOfThem.isEmpty() ? "" : " and the views " + String.join(", ", viewsOfThem));
    }
}
