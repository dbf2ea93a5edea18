package io.millrace.cli.acl;

import static io.millrace.model.NameText.shellWord;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;
import static io.millrace.model.access.ResourceType.USER;

import io.millrace.cli.command.CommandException;
import io.millrace.client.security.Acls;
import io.millrace.client.security.TenantRights;
import io.millrace.model.NameText;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The arguments that say who may do what: a user, a right or a role, and a resource.
public final class AclArguments {

    /// Rights that belong together.
    private static final List<String> ROLES = List.of("producer", "consumer", "streams", "tenant", "administrator");

    @Parameters(
            index = "0",
            paramLabel = "USER",
            description = "The user, such as billing; Group:NAME for a group of users; '*' for all.")
    String user = "";

    @Parameters(
            index = "1",
            paramLabel = "PERMISSION",
            arity = "0..1",
            description =
                    "An operation such as read or write, or a role: producer, consumer, streams, tenant, administrator.")
    @Nullable
    String right;

    @Parameters(
            index = "2..*",
            paramLabel = "RESOURCE",
            description = "Type and name, such as: topic orders. 'orders-*' stands for all that begin with orders-.")
    List<String> resource = new ArrayList<>();

    @Option(names = "--group", paramLabel = "GROUP", description = "The consumer group, which is read too.")
    @Nullable
    String group;

    @Option(
            names = "--transactional-id",
            paramLabel = "ID",
            description = "The transactional id, which is written too.")
    @Nullable
    String transactionalId;

    @Option(names = "--host", paramLabel = "ADDRESS", description = "Only for clients at this address.")
    String host = Acl.ANY_HOST;

    /// The ACLs that a command with these arguments stands for.
    public static List<Acl> parse(
            Permission permission,
            String user,
            String right,
            List<String> resource,
            @Nullable String group,
            String host)
            throws CommandException {
        var arguments = new AclArguments();
        arguments.user = user;
        arguments.right = right;
        arguments.resource = resource;
        arguments.group = group;
        arguments.host = host;
        return arguments.acls(permission);
    }

    /// The ACLs for these arguments.
    List<Acl> acls(Permission permission) throws CommandException {
        var acls = new ArrayList<Acl>();
        switch (right) {
            case null -> throw CommandException.usage("what may " + user + " do? for example: read topic orders");
            case "producer" -> add(acls, permission, Operation.WRITE, requiredPattern("producer topic orders"));
            case "consumer" -> {
                if (group == null)
                    throw CommandException.usage("a consumer needs a group: add --group GROUP ('*' for any)");
                add(acls, permission, Operation.READ, requiredPattern("consumer topic orders --group GROUP"));
            }
            case "streams" -> addStreams(acls, permission);
            case "tenant" -> {
                if (resource.size() != 1)
                    throw CommandException.usage("name one prefix, such as: millrace acl allow acme-app tenant acme.");
                for (var acl : TenantRights.acls(user, parsePrefix(resource.getFirst())))
                    add(acls, permission, acl.operation(), acl.resources());
            }
            case "administrator" -> {
                if (!resource.isEmpty())
                    throw CommandException.usage("an administrator may do everything: leave out the resource");
                for (var type : ResourceType.values()) add(acls, permission, Operation.ALL, pattern(type, "*"));
            }
            default -> add(acls, permission, operation(right), requiredPattern(right + " topic orders"));
        }
        if (group != null) add(acls, permission, Operation.READ, pattern(GROUP, group));
        if (transactionalId != null) add(acls, permission, Operation.WRITE, pattern(TRANSACTIONAL_ID, transactionalId));
        return acls;
    }

    /// The command that removes the ACLs for these arguments.
    String removalCommand() {
        var words = new ArrayList<>(List.of(user));
        if (right != null) words.add(right);
        words.addAll(resource);
        words.replaceAll(NameText::shellWord);
        if (group != null) words.add("--group " + shellWord(group));
        if (transactionalId != null) words.add("--transactional-id " + shellWord(transactionalId));
        if (!host.equals(Acl.ANY_HOST)) words.add("--host " + shellWord(host));
        return "millrace acl remove " + String.join(" ", words);
    }

    /// The topics that Kafka Streams creates for itself, and its transactional ids, begin with the application id.
    private void addStreams(List<Acl> acls, Permission permission) throws CommandException {
        if (resource.size() != 1)
            throw CommandException.usage("name the application id, such as: millrace acl allow billing streams my-app");
        var application = resource.getFirst();
        add(acls, permission, Operation.ALL, ResourcePattern.startingWith(TOPIC, application + "-"));
        add(acls, permission, Operation.ALL, ResourcePattern.of(GROUP, application));
        add(acls, permission, Operation.ALL, ResourcePattern.startingWith(TRANSACTIONAL_ID, application + "-"));
    }

    /// @param text the prefix; a `*` at the end is left out, because other commands write `acme.*`
    public static String parsePrefix(String text) throws CommandException {
        var prefix = text.endsWith("*") ? text.substring(0, text.length() - 1) : text;
        if (prefix.isEmpty()) throw CommandException.usage("the prefix is empty; use one such as acme.");
        if (!Topic.isValid(prefix + "x"))
            throw CommandException.usage(
                    "no topic name can begin with '%s': use letters, digits, '.', '_' and '-'".formatted(prefix));
        if (prefix.equals("_") || prefix.startsWith("__"))
            throw CommandException.usage("'%s' is also the beginning of the cluster's own topics, such as %s"
                    .formatted(prefix, Topic.GROUP_METADATA_TOPIC_NAME));
        return prefix;
    }

    private void add(List<Acl> acls, Permission permission, Operation operation, ResourcePattern resources) {
        acls.add(new Acl(resources, Acls.principal(user), host, operation, permission));
    }

    private ResourcePattern requiredPattern(String example) throws CommandException {
        return pattern(resource, "such as: " + example);
    }

    /// The resource that `words` name: its type and its name, or only `cluster`.
    static ResourcePattern pattern(List<String> words, String example) throws CommandException {
        if (words.equals(List.of("cluster"))) return pattern(CLUSTER, "*");
        if (words.size() != 2) throw CommandException.usage("name a type and one resource, " + example);
        for (var type : ResourceType.values())
            if (AclFormat.nameOf(type).equals(words.getFirst())) return pattern(type, words.getLast());
        var types = Arrays.stream(ResourceType.values()).map(AclFormat::nameOf).collect(Collectors.joining(", "));
        throw CommandException.usage("there is no type %s; use one of %s".formatted(words.getFirst(), types));
    }

    private static ResourcePattern pattern(ResourceType type, String name) {
        if (type == CLUSTER) return ResourcePattern.of(type, ResourceType.CLUSTER_NAME);
        // the names of users have their type in ACLs, as in Kafka
        if (type == USER && !name.equals("*")) return ResourcePattern.of(type, Acls.principal(name));
        boolean isPrefix = name.length() > 1 && name.endsWith("*");
        return isPrefix
                ? ResourcePattern.startingWith(type, name.substring(0, name.length() - 1))
                : ResourcePattern.of(type, name);
    }

    static Operation operation(String name) throws CommandException {
        for (var operation : Operation.values()) if (AclFormat.nameOf(operation).equals(name)) return operation;
        throw CommandException.usage("there is no permission %s; use a role (%s) or one of %s"
                .formatted(
                        name,
                        String.join(", ", ROLES),
                        Arrays.stream(Operation.values()).map(AclFormat::nameOf).collect(Collectors.joining(", "))));
    }
}
