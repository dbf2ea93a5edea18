package io.millrace.client.security;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.cluster.ClusterProblem;
import io.millrace.client.operation.AccessStateOperation.LoginKinds;
import io.millrace.client.plan.Plan;
import io.millrace.config.AccessSettings;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/// ACLs as a person has typed them. A permission with a typing error is noticed at once, but such a denial
/// silently denies nothing. So a denial also holds for what it evidently means. A permission is never widened.
public record TypedAcls(List<Acl> typed) {

    /// A field with more names is taken as it is, because the names of the fields multiply.
    private static final int MAX_NAMES = 30;

    /// The principals that need no user.
    private static final Set<String> ALWAYS_PRESENT = Set.of(Acl.ANYONE, "User:ANONYMOUS");

    private static final Pattern WORD = Pattern.compile("[^\\h\\v\\p{Cf},;|'\"\\p{Pi}\\p{Pf}]+");

    /// The names of users and groups may contain spaces.
    private static final Pattern PHRASE = Pattern.compile("[^\\h\\v\\p{Cf},;]([^,;]*[^\\h\\v\\p{Cf},;])?");

    /// Creates the ACLs of [#all].
    ///
    /// @throws ClientException if one of them can never match
    public Plan plan(RequestSender kafka, boolean mayLockOut) throws IOException, InterruptedException {
        requireEffect(kafka, Set.of());
        return new Plan(List.of(new Acls.Create(all(), mayLockOut)), warnings());
    }

    /// Throws if an ACL has one of the [#problems], or denies something to somebody who cannot log in to this cluster.
    ///
    /// @param newUsers the names of users that are about to be created
    public void requireEffect(RequestSender kafka, Set<String> newUsers) throws IOException, InterruptedException {
        if (!problems().isEmpty())
            throw new ClientException(
                    new Failure.Refused(Errors.INVALID_REQUEST, problems().getFirst()));
        var denials = meant().filter(acl -> !acl.isAllowing() && !ALWAYS_PRESENT.contains(acl.principal()))
                .toList();
        if (denials.isEmpty()) return;
        var logins = AccessControl.logins(kafka);
        var withoutGroups = new TreeSet<Integer>();
        for (var node : logins.entrySet()) if (!node.getValue().haveGroups()) withoutGroups.add(node.getKey());
        boolean areAllStored = !logins.isEmpty() && logins.values().stream().allMatch(LoginKinds::areOnlyStoredUsers);
        for (var denial : denials) {
            var name = denial.principal().substring(denial.principal().indexOf(':') + 1);
            if (denial.isForUserGroup() && !withoutGroups.isEmpty())
                throw never(
                        denial,
                        "users have no groups on " + ClusterProblem.format(withoutGroups),
                        "restart the nodes with %s, and add the denial then"
                                .formatted(AccessSettings.GROUPS_CLAIM.name()));
            if (!denial.isForUserGroup()
                    && areAllStored
                    && !newUsers.contains(name)
                    && !Users.read(kafka, name).mechanisms().containsKey(name))
                throw never(
                        denial,
                        "there is no user %s, and only users with a password can log in".formatted(name),
                        "correct the name, or create the user first");
        }
    }

    private static ClientException never(Acl acl, String reason, String advice) {
        return new ClientException(new Failure.Conflict("'%s' never matches: %s".formatted(acl, reason), advice));
    }

    /// The typed ACLs, since an odd name may be meant too, and the denials that they mean.
    public List<Acl> all() {
        return Stream.concat(typed.stream(), meant()).distinct().toList();
    }

    /// What was added, as parts of sentences.
    public List<String> warnings() {
        return meant().filter(acl -> !typed.contains(acl))
                .map(acl -> "a denial is read as: " + acl)
                .distinct()
                .toList();
    }

    /// Why ACLs can never match, even as they are meant.
    public List<String> problems() {
        return meant().flatMap(
                        acl -> whyNever(acl).map(reason -> "'%s' never matches: %s".formatted(acl, reason)).stream())
                .toList();
    }

    private static Optional<String> whyNever(Acl acl) {
        var resources = acl.resources();
        if (resources.type() == ResourceType.TOPIC
                && !resources.isForAll()
                && !resources.name().matches("[a-zA-Z0-9._-]+"))
            return Optional.of("a topic's name has only letters, digits, '.', '_' and '-', and a * must be at the end");
        if (!acl.host().equals(Acl.ANY_HOST) && !Acls.address(acl.host()).equals(Optional.of(acl.host())))
            return Optional.of("a host is one IP address, written in full");
        if (resources.type() == ResourceType.CLUSTER
                && !resources.matches(ResourceType.CLUSTER, ResourceType.CLUSTER_NAME))
            return Optional.of("the name of the cluster is " + ResourceType.CLUSTER_NAME);
        if (!acl.isAllowing() && !isEverAsked(acl.operation(), resources.type()))
            return Optional.of("no request needs that permission for a "
                    + resources.type().name().toLowerCase(Locale.ROOT).replace('_', ' '));
        return whyNobody(acl.principal());
    }

    private static Optional<String> whyNobody(String principal) {
        if (!principal.startsWith("User:") && !principal.startsWith(Client.GROUP_PREFIX))
            return Optional.of("the type before the name is User: or Group:");
        var name = principal.substring(principal.indexOf(':') + 1);
        if (name.isEmpty() || !name.equals(name.strip())) return Optional.of("the name begins or ends with a space");
        // the name in a certificate may have a star
        if (name.contains("*") && !name.contains("=") && !principal.equals(Acl.ANYONE))
            return Optional.of("a * stands only for all users, as in User:*");
        return Optional.empty();
    }

    /// A permission also allows the operations that it implies, but a denial is only about its own operation.
    private static boolean isEverAsked(Operation operation, ResourceType type) {
        return switch (operation) {
            case ALL -> true;
            case DESCRIBE -> type != ResourceType.USER;
            case READ -> type == ResourceType.TOPIC || type == ResourceType.GROUP;
            case WRITE -> type == ResourceType.TOPIC || type == ResourceType.TRANSACTIONAL_ID;
            case CREATE, ALTER -> type == ResourceType.TOPIC || type == ResourceType.CLUSTER;
            case DELETE, DESCRIBE_CONFIGS, ALTER_CONFIGS ->
                type == ResourceType.TOPIC || type == ResourceType.GROUP || type == ResourceType.CLUSTER;
            case CLUSTER_ACTION, IDEMPOTENT_WRITE -> type == ResourceType.CLUSTER;
            case CREATE_TOKENS, DESCRIBE_TOKENS -> type == ResourceType.USER;
            case TWO_PHASE_COMMIT -> type == ResourceType.TRANSACTIONAL_ID;
        };
    }

    private Stream<Acl> meant() {
        return typed.stream().flatMap(acl -> acl.isAllowing() ? Stream.of(acl) : meant(acl).stream());
    }

    private static List<Acl> meant(Acl denial) {
        var acls = new ArrayList<Acl>();
        for (var resources : resources(denial.resources()))
            for (var principal : principals(denial.principal()))
                for (var host : split(denial.host(), WORD))
                    acls.add(new Acl(
                            resources,
                            principal,
                            Acls.address(host).orElse(host),
                            denial.operation(),
                            denial.permission()));
        return acls;
    }

    /// A `*` that is left in the name of a topic means a prefix, since no topic has that character.
    private static List<ResourcePattern> resources(ResourcePattern typed) {
        var type = typed.type();
        if (type == ResourceType.CLUSTER || type == ResourceType.USER) return List.of(typed);
        var text = typed.name() + (typed.isPrefix() && !typed.name().endsWith("*") ? "*" : "");
        var names =
                type == ResourceType.TOPIC ? split(text.replaceAll("^\\h*\\[(.+)]$", "$1"), WORD) : split(text, PHRASE);
        if (type != ResourceType.TOPIC && names.equals(List.of(text))) return List.of(typed);
        // in `salaries *`, the star may be meant as a prefix, so it does not stand for everything
        return names.stream()
                .filter(name -> names.size() == 1 || !name.equals("*"))
                .map(name -> name.length() > 1 && name.endsWith("*")
                        ? ResourcePattern.startingWith(type, name.substring(0, name.length() - 1))
                        : ResourcePattern.of(type, name))
                .toList();
    }

    /// The commas in the name of a certificate separate no users.
    private static List<String> principals(String typed) {
        int colon = typed.indexOf(':');
        if (colon <= 0) return List.of(typed);
        var type = Stream.of("User", "Group")
                .filter(typed.substring(0, colon).strip()::equalsIgnoreCase)
                .findFirst()
                .orElse(typed.substring(0, colon));
        var text = typed.substring(colon + 1);
        var names = text.contains("=") ? List.of(text.strip()) : split(text, PHRASE);
        return names.stream()
                .map(name -> name.matches("(User|Group):.+") ? name : type + ":" + name)
                .toList();
    }

    private static List<String> split(String text, Pattern name) {
        var names = name.matcher(text)
                .results()
                .map(MatchResult::group)
                .limit(MAX_NAMES + 1)
                .toList();
        return names.isEmpty() || names.size() > MAX_NAMES ? List.of(text) : names;
    }
}
