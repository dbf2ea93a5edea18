package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.command.ProgressNotes;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.FieldNames;
import io.millrace.client.activity.ClientList;
import io.millrace.client.activity.NodeSurvey;
import io.millrace.client.topic.DeleteTopics;
import io.millrace.client.topic.EraseTopics;
import io.millrace.client.topic.TopicDeletion;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.ClientReport;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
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
        footer = {
            "",
            "Asks before a loss; scripts use --allow-loss.",
            "With an object store, `topic restore` undoes the deletion; if the store is down, --yes is not enough.",
            "JSON: {\"deleted\":[],\"keptInStore\":[{\"topic\",\"untilMs\"}],\"erased\":[]}"
        })
final class TopicDelete extends AdminCommand {

    private static final int MAX_NAMED_PRODUCERS = 3;

    @Parameters(paramLabel = "NAME", arity = "1..*", description = "Names of the topics.")
    private List<String> names = new ArrayList<>();

    @Mixin
    private final LossConfirmation confirmation = new LossConfirmation();

    @Option(names = "--if-exists", description = "Succeed when a topic does not exist.")
    private boolean ifExists;

    @Option(
            names = "--erase",
            description = "Also erase their records from the object store now, with those of earlier topics of these"
                    + " names. Works for topics that are deleted already.")
    private boolean erases;

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public int execute() throws Exception {
        var topics = TopicQueries.describeExisting(kafka(), names);
        var existing = topics.stream().map(MetadataResponseTopic::name).toList();
        var erased = new ArrayList<String>();
        for (var name : new LinkedHashSet<>(names)) {
            if (erases && (existing.contains(name) || EraseTopics.wasDeleted(kafka(), name))) erased.add(name);
            else if (!ifExists && !existing.contains(name))
                throw TopicQueries.notFound(name, TopicQueries.topicNames(kafka()));
        }
        var deletion = TopicDeletion.of(DeleteTopics.of(topics), ViewDefinition.all(kafka()), erased);
        if (existing.isEmpty() && erased.isEmpty()) {
            if (json) print(deletion.toJson(FieldNames.CAMEL_CASE, new TreeMap<>()));
            else note("nothing to delete");
            return ExitCode.OK;
        }
        warnOfProducers(existing);
        if (!dryRun.confirm(this, deletion.plan(), confirmation, question(topics, deletion))) return ExitCode.OK;
        confirmation.requireUnchanged(List.copyOf(deletion.step().ids().values()), () -> idsOf(existing));
        SortedMap<String, Instant> keptUntil;
        // with a history in an object store, the cluster first uploads the last records
        try (var _ = new ProgressNotes(this, () -> "waiting for the deletion")) {
            keptUntil = deletion.run(kafka(), confirmation.acceptsNoUndo(), warning -> note("warning: " + warning));
        }
        if (json) print(deletion.toJson(FieldNames.CAMEL_CASE, keptUntil));
        else printText(deletion, keptUntil);
        return ExitCode.OK;
    }

    private void printText(TopicDeletion deletion, SortedMap<String, Instant> keptUntil) {
        deletion.step().topics().forEach(name -> out().println("deleted " + name));
        deletion.views()
                .forEach((name, view) -> out().println("deleted %s, a view of %s".formatted(name, view.source())));
        deletion.erased().forEach(name -> out().println("erased " + name));
        keptUntil.forEach((name, until) -> note("""
                the object store keeps the records of %1$s until %2$s at least
                  to undo the deletion: millrace topic restore %1$s
                  to erase them now:    millrace topic delete %1$s --erase""".formatted(name, until.truncatedTo(ChronoUnit.SECONDS))));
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

    private static String question(List<MetadataResponseTopic> topics, TopicDeletion deletion) {
        if (topics.isEmpty()) return "Erase %s from the object store?".formatted(String.join(", ", deletion.erased()));
        int partitions =
                topics.stream().mapToInt(topic -> topic.partitions().size()).sum();
        var views = deletion.views().keySet();
        return "Delete %s (%s)%s%s?"
                .formatted(
                        String.join(", ", deletion.step().topics()),
                        CountFormat.format(partitions, "partition"),
                        views.isEmpty() ? "" : " and the views " + String.join(", ", views),
                        deletion.erased().isEmpty() ? "" : ", and erase the records from the object store");
    }
}
