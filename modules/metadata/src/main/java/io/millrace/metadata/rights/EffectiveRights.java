package io.millrace.metadata.rights;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.ALTER_CONFIGS;
import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.config.DeadLetterSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.AccessDecision.Derived;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// What a client may do: what the ACLs allow, and for topics with the data of others, what follows from its rights
/// for those.
///
/// Invariant: nobody reads a copy of a record who may not read its source in the same image.
public final class EffectiveRights {

    private final ClusterImage image;
    private final AclRights acls;

    public EffectiveRights(AccessRules rules, ClusterImage image, Client client) {
        this.image = image;
        this.acls = new AclRights(rules, image.accessControl().acls(), client);
    }

    /// Decides whether the client may do `operation` with the resource `type`, `name`.
    public AccessDecision decide(Operation operation, ResourceType type, String name) {
        var byAcls = acls.decide(operation, type, name);
        if (byAcls instanceof AccessDecision.SuperUser || byAcls.isDenial()) return byAcls;
        if (type == TOPIC) return decideForTopic(operation, name, byAcls);
        return byAcls.isAllowed() ? byAcls : redriveRight(operation, type, name).orElse(byAcls);
    }

    /// An ACL is enough for an automatic dead-letter topic, but the lack of all ACLs does not open it.
    private AccessDecision decideForTopic(Operation operation, String name, AccessDecision byAcls) {
        var sources = RedriveRights.sourcesOf(image, name);
        boolean isDerived = sources.isAutomatic() && !(byAcls instanceof AccessDecision.ByAcl);
        var granted = isDerived ? deadLetterRight(operation, sources.all()) : byAcls;
        if (!granted.isAllowed()) return granted;
        var obstacle = operation == READ ? readObstacle(name) : CollectiveTopics.obstacle(acls, operation, name);
        return obstacle.<AccessDecision>map(reason -> new Derived(false, reason))
                .orElse(granted);
    }

    /// Users of the group have the rights that they have for the sources. Nobody may write: so the headers of the
    /// dead letters are those of the nodes.
    private AccessDecision deadLetterRight(Operation operation, List<DeadLetterSource> sources) {
        var consumed = sources.stream()
                .filter(source -> source.kind() != DeadLetterSource.Kind.DEAD_LETTERS)
                .toList();
        Predicate<DeadLetterSource> hasRight = source ->
                acls.allows(operation, TOPIC, source.consumedName()) || acls.allows(operation, TOPIC, source.topic());
        return switch (operation) {
            case DESCRIBE ->
                consumed.stream().anyMatch(hasRight) && sources.stream().anyMatch(this::mayDescribeGroup)
                        ? new Derived(true, "the user may describe a source and a group of these dead letters")
                        : new Derived(false, "the user may describe no source or no group of these dead letters");
            case READ -> groupRight(operation, sources); // the sources are checked for every reader
            case DELETE, ALTER, ALTER_CONFIGS, DESCRIBE_CONFIGS ->
                consumed.stream()
                        .filter(hasRight.negate())
                        .findFirst()
                        .<AccessDecision>map(source -> new Derived(false, lackOf(operation, source)))
                        .orElseGet(() -> groupRight(operation, sources));
            default -> new Derived(false, "no ACL allows it, and only the cluster writes dead letters to this topic");
        };
    }

    /// The name of a dead-letter topic tells the name of its group.
    private boolean mayDescribeGroup(DeadLetterSource source) {
        return source.kind() != DeadLetterSource.Kind.CLAIMED && acls.allows(DESCRIBE, GROUP, source.group());
    }

    private AccessDecision groupRight(Operation operation, List<DeadLetterSource> sources) {
        return sources.stream()
                .filter(source -> source.kind() != DeadLetterSource.Kind.CLAIMED)
                .map(DeadLetterSource::group)
                .filter(group -> acls.allows(READ, GROUP, group))
                .findFirst()
                .map(group -> new Derived(
                        true,
                        "the user may read group %s, and %s the sources of its dead letters"
                                .formatted(group, operation)))
                .orElseGet(() -> new Derived(false, "no ACL allows it, and the user may not read its share group"));
    }

    /// Why the client may not read a topic or a view although it has the right to.
    private Optional<String> readObstacle(String name) {
        var view = image.view(name);
        var topic = view.map(found -> found.source(image).name()).orElse(name);
        return view.flatMap(this::viewObstacle)
                .or(() -> CollectiveTopics.obstacle(acls, READ, topic))
                .or(() -> RedriveRights.sourcesOf(image, topic).all().stream()
                        .filter(source -> !mayRead(source))
                        .findFirst()
                        .map(source -> lackOf(READ, source)));
    }

    /// A view passes on the right of its creator to read the source, for as long as the creator has it.
    private Optional<String> viewObstacle(TopicView view) {
        var source = view.source(image).name();
        if (acls.decide(READ, TOPIC, source).isDenial())
            return Optional.of("it is a view of topic %s, which the user must not read".formatted(source));
        var creator = image.provenance().viewCreators().get(view.id());
        if (creator == null || mayReadRecords(acls, source) || mayReadRecords(acls.of(creator), source))
            return Optional.empty();
        return Optional.of("it is a view of topic %s, which neither the user nor its creator %s may read"
                .formatted(source, creator.principal()));
    }

    /// The right for a topic itself. The caller checks the sources of a dead-letter topic.
    private boolean mayReadRecords(AclRights user, String topic) {
        var byAcls = user.decide(READ, TOPIC, topic);
        return (byAcls.isAllowed()
                        || (!byAcls.isDenial()
                                && RedriveRights.sourcesOf(image, topic).isAutomatic()))
                && CollectiveTopics.obstacle(user, READ, topic).isEmpty();
    }

    /// The headers of a dead letter do not say through which view it came, so for a claimed source any view will
    /// do.
    private boolean mayRead(DeadLetterSource source) {
        var topic = source.topic();
        var byAcls = acls.decide(READ, TOPIC, topic);
        if (source.kind() == DeadLetterSource.Kind.DEAD_LETTERS) return !byAcls.isDenial();
        if (CollectiveTopics.obstacle(acls, READ, topic).isPresent()) return false;
        return byAcls.isAllowed()
                || image.topic(topic).stream()
                        .flatMap(found -> image.viewsOf(found.id()).stream())
                        .filter(view -> source.kind() == DeadLetterSource.Kind.CLAIMED
                                || view.name().equals(source.view()))
                        .anyMatch(view -> acls.allows(READ, TOPIC, view.name())
                                && viewObstacle(view).isEmpty());
    }

    /// The group and the transactional id of redrives belong to their automatic dead-letter topic: its readers see
    /// what was sent back, and those who may write to its sources send.
    private Optional<AccessDecision> redriveRight(Operation operation, ResourceType type, String name) {
        boolean isUse = (type == GROUP && operation == READ) || (type == TRANSACTIONAL_ID && operation == WRITE);
        boolean isDescription = (type == GROUP || type == TRANSACTIONAL_ID) && operation == DESCRIBE;
        if (!(isUse || isDescription) || !name.endsWith(DeadLetterSettings.REDRIVE_SUFFIX)) return Optional.empty();
        var topic = name.substring(0, name.length() - DeadLetterSettings.REDRIVE_SUFFIX.length());
        var sources = RedriveRights.sourcesOf(image, topic);
        if (!sources.isAutomatic() || !decide(READ, TOPIC, topic).isAllowed()) return Optional.empty();
        boolean isAllowed = isDescription
                || sources.all().stream()
                        .allMatch(source -> decide(WRITE, TOPIC, source.topic()).isAllowed());
        return isAllowed
                ? Optional.of(new Derived(true, "it belongs to the redrives of topic " + topic))
                : Optional.empty();
    }

    private static String lackOf(Operation operation, DeadLetterSource source) {
        return "it has dead letters of topic %s, and the user may not %s that topic"
                .formatted(source.consumedName(), operation);
    }
}
