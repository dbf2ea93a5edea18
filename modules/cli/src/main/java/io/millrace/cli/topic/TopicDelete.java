package io.millrace.cli.topic;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.LossConfirmation;
import io.millrace.cli.command.ProgressNotes;
import io.millrace.cli.query.TopicQueries;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.FieldNames;
import io.millrace.client.KafkaSession;
import io.millrace.client.activity.ClientList;
import io.millrace.client.activity.NodeSurvey;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Costs;
import io.millrace.client.topic.DeleteTopics;
import io.millrace.client.topic.EraseTopics;
import io.millrace.client.topic.TopicDeletion;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.ClientReport;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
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
            "JSON: {\"deleted\":[],\"keptInStore\":[{\"topic\",\"untilMs\"}],\"erased\":[],\"warnings\":[]}"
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
                    + " names.")
    private boolean erases;

    @Option(
            names = "--erase-only",
            description = "Delete no topic: only erase from the object store the deleted topics of these names.")
    private boolean onlyErases;

    @Mixin
    private final DryRun dryRun = new DryRun();

    @Override
    public int execute() throws Exception {
        if (erases && onlyErases)
            throw CommandException.usage("--erase deletes the topics, and --erase-only does not", "give one of them");
        var topics = onlyErases ? List.<MetadataResponseTopic>of() : TopicQueries.describeExisting(kafka(), names);
        var deletion = onlyErases ? TopicDeletion.ofDeleted(kafka(), names, ifExists) : deletionOf(topics);
        if (deletion.plan().steps().isEmpty()) {
            if (json) print(deletion.run(kafka(), false).toJson(FieldNames.CAMEL_CASE));
            else note(onlyErases ? "nothing to erase" : "nothing to delete");
            return ExitCode.OK;
        }
        var existing = deletion.step().topics();
        warnOfProducers(existing);
        if (!dryRun.confirm(this, deletion.plan(), confirmation, question(topics, deletion))) return ExitCode.OK;
        confirmation.requireUnchanged(List.copyOf(deletion.step().ids().values()), () -> idsOf(existing));
        var result = runAsking(deletion);
        result.warnings().forEach(warning -> note("warning: " + warning));
        if (json) print(result.toJson(FieldNames.CAMEL_CASE));
        else printText(deletion, result);
        return ExitCode.OK;
    }

    private TopicDeletion deletionOf(List<MetadataResponseTopic> topics) throws Exception {
        var existing = topics.stream().map(MetadataResponseTopic::name).toList();
        var erased = new ArrayList<String>();
        for (var name : new LinkedHashSet<>(names)) {
            if (erases && (existing.contains(name) || EraseTopics.wasDeleted(kafka(), name))) erased.add(name);
            else if (!ifExists && !existing.contains(name))
                throw TopicQueries.notFound(name, TopicQueries.topicNames(kafka()));
        }
        return TopicDeletion.of(kafka(), DeleteTopics.of(topics), erased);
    }

    /// Asks a user at a terminal again if the cluster finds only now that the deletion cannot be undone.
    private TopicDeletion.Result runAsking(TopicDeletion deletion) throws Exception {
        try {
            return runWithNotes(deletion);
        } catch (ClientException e) {
            if (!(e.failure() instanceof Failure.NotUndoable refusal)
                    || !context().canPrompt()) throw e;
            var costs = Costs.of(Cost.ofMissingUndo(refusal.topic(), refusal.reason()));
            costs.lines().forEach(this::note);
            confirmation.requireConsent(context(), LossConfirmation.ACCEPT_LOSS, costs, () -> costs);
            return runWithNotes(deletion);
        }
    }

    /// With a history in an object store, the cluster first uploads the last records.
    private TopicDeletion.Result runWithNotes(TopicDeletion deletion) throws Exception {
        try (var _ = new ProgressNotes(this, () -> "waiting for the deletion")) {
            return deletion.run(kafka(), confirmation.acceptsNoUndo());
        }
    }

    private void printText(TopicDeletion deletion, TopicDeletion.Result result) {
        deletion.step().topics().forEach(name -> out().println("deleted " + name));
        deletion.views()
                .forEach((name, view) -> out().println("deleted %s, a view of %s".formatted(name, view.source())));
        result.erased().forEach(name -> out().println("erased " + name));
        result.keptUntil().forEach((name, until) -> {
            note("the object store keeps the records of %s until %s at least"
                    .formatted(name, until.truncatedTo(ChronoUnit.SECONDS)));
            note("  to undo the deletion: millrace topic restore " + shellWord(name));
            note("  to erase them now:    millrace topic delete " + shellWord(name) + " --erase-only");
        });
    }

    /// A producer asks for its topic again and again, and that creates it. Commands and HTTP are left out: they
    /// share identities, so they seem connected also after they have ended.
    private void warnOfProducers(List<String> topics) throws Exception {
        if (topics.isEmpty()) return;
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
                    .filter(client -> !KafkaSession.isOwnClient(client))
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
        if (topics.isEmpty())
            return "Erase the deleted topics named %s from the object store?"
                    .formatted(String.join(", ", deletion.erased()));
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
