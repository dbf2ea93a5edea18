package io.millrace.cli.apply;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.schema.RegistryOptions;
import io.millrace.client.config.Owners;
import io.millrace.model.owner.Ownership;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace export`: prints the file that `apply` reads.
@Command(
        name = "export",
        description = "Print the topics, queues, views, schemas, users, ACLs and quotas as a YAML file for apply.",
        footer = {
            "",
            "Example: millrace export > cluster.yaml",
            "JSON: the same tree, which apply reads too. It also has the fields that follow a default,",
            "  and repeats them in \"defaults\", so that apply leaves them out unless you edit them."
        })
public final class Export extends AdminCommand {

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "LIST",
            description = "Only these lists, such as topics,queues.")
    private List<String> lists = new ArrayList<>(Apply.LISTS);

    @Option(names = "--owner", paramLabel = "NAME", description = "Only what this owner has, as a file of that owner.")
    private @Nullable String owner;

    @Mixin
    private final RegistryOptions registry = new RegistryOptions();

    private @Nullable ExistingTopics topics;

    @Override
    public void validate() throws CommandException {
        if (!Apply.LISTS.containsAll(lists))
            throw CommandException.usage("--only takes: " + String.join(", ", Apply.LISTS));
    }

    /// Prints nothing unless all lists are complete: `apply --prune` would delete what is missing.
    @Override
    public int execute() throws Exception {
        var tree = new LinkedHashMap<String, Object>();
        var notes = new LinkedHashSet<String>();
        var selection = new Selection(Owners.read(kafka()).orElseGet(TreeMap::new), owner, notes::add);
        var owners = selection.owners().values().stream()
                .map(Ownership::owner)
                .distinct()
                .sorted()
                .toList();
        var advice = owners.isEmpty() ? null : "--owner selects one of " + String.join(", ", owners);
        if (owner != null && !owners.contains(owner)) throw CommandException.notFound(owner + " owns nothing", advice);
        if (owner != null) tree.put("owner", owner);
        else if (advice != null) selection.leaveOut("the owners", advice);
        for (var list : lists) {
            try {
                tree.put(list, entries(list, admin(), selection));
            } finally {
                if (!tree.containsKey(list))
                    note("the %s cannot be exported; --only selects other lists".formatted(list));
            }
        }
        if (json) print(tree);
        else printDocument(ClusterFile.write(tree));
        out().flush();
        notes.forEach(this::note);
        return ExitCode.OK;
    }

    private ExistingTopics topics() throws Exception {
        if (topics == null) topics = new ExistingTopics(kafka());
        return topics;
    }

    private List<?> entries(String list, Admin admin, Selection selection) throws Exception {
        return switch (list) {
            case "topics" -> TopicEntry.export(topics(), selection, json);
            case "views" -> ViewEntry.export(topics(), selection);
            case "queues" -> QueueEntry.export(topics(), selection, json);
            case "users" -> UserSection.export(kafka(), selection);
            case "acls" -> AclSection.export(kafka(), selection);
            case "quotas" -> QuotaSection.export(kafka(), selection);
            default -> {
                try (var schemas = registry.connect(context(), admin)) {
                    yield new ExistingSchemas(schemas).export(selection);
                }
            }
        };
    }
}
