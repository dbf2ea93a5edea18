package io.millrace.cli.apply;

import io.millrace.cli.acl.AclArguments;
import io.millrace.cli.acl.AclFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.client.security.Acls;
import io.millrace.client.security.TenantRights;
import io.millrace.client.security.TypedAcls;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.owner.OwnedObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The list `acls`. An entry has the arguments of `acl allow` or `acl deny`.
final class AclSection implements Section {

    private final AppliedFiles files;
    private final Map<Entry, TypedAcls> entries = new LinkedHashMap<>();
    private final Set<Acl> wanted = new LinkedHashSet<>();

    AclSection(AppliedFiles files) throws CommandException {
        this.files = files;
        for (var entry : files.entries("acls")) {
            var acls = new TypedAcls(read(entry));
            // an export has no owner, and may have such an ACL from another tool; it is refused only if it is new
            if (!files.ownerOf(entry).isEmpty() && !acls.problems().isEmpty())
                throw entry.invalid(acls.problems().getFirst());
            entries.put(entry, acls);
            wanted.addAll(acls.all());
        }
    }

    static List<Acl> read(Entry entry) throws CommandException {
        entry.allow(List.of("user", "allow", "deny", "resource", "prefix", "group", "host", "nested"));
        if (entry.has("allow") == entry.has("deny")) throw entry.invalid("an ACL has either allow or deny");
        var permission = entry.has("allow") ? Acl.Permission.ALLOW : Acl.Permission.DENY;
        var user = entry.required("user");
        var resource =
                entry.has("resource") ? List.of(entry.required("resource").split("\\h", 2)) : List.<String>of();
        var group = entry.has("group") ? entry.required("group") : null;
        var host = entry.has("host") ? entry.required("host") : Acl.ANY_HOST;
        var isPrefix = entry.flag("prefix");
        if (resource.contains("")) throw entry.invalid("resource", "the resource has no name");
        if (isPrefix != null && (resource.size() != 2 || group != null))
            throw entry.invalid("prefix", "prefix needs a type and a name, and no group");
        var acls = new ArrayList<Acl>();
        for (var right : entry.texts(AclFormat.nameOf(permission))) {
            try {
                acls.addAll(AclArguments.parse(permission, user, right, resource, group, host));
            } catch (CommandException e) {
                throw entry.invalid(ErrorExplanation.messageOf(e));
            }
        }
        if (isPrefix != null)
            acls.replaceAll(acl -> new Acl(
                    new ResourcePattern(acl.resources().type(), resource.getLast(), isPrefix),
                    acl.principal(),
                    host,
                    acl.operation(),
                    permission));
        return acls;
    }

    /// One request adds all ACLs, so that no permission exists without its exceptions.
    @Override
    public void plan(Changes changes) throws Exception {
        if (wanted.isEmpty()) return;
        var missing = new LinkedHashSet<>(wanted);
        changes.add(files.entries("acls").getFirst(), () -> {
            Acls.read(changes.kafka()).forEach(missing::remove);
            return missing.isEmpty() ? Plan.of() : Plan.of(new Acls.Create(List.copyOf(missing), false));
        });
        var all = new LinkedHashSet<>(wanted);
        all.addAll(Acls.readIfEnabled(changes.kafka()));
        for (var entry : entries.entrySet()) {
            if (entry.getValue().all().stream().anyMatch(missing::contains))
                changes.add(entry.getKey(), () -> check(changes.kafka(), entry.getKey(), entry.getValue(), all));
            for (var warning : entry.getValue().warnings())
                changes.warn(entry.getKey().place() + ": " + warning);
            for (var acl : entry.getValue().all())
                changes.claims().declare(entry.getKey(), OwnedObject.acl(acl), !missing.contains(acl), Set.of());
        }
    }

    /// Refuses a new entry that would not do what it says. Returns an empty plan.
    ///
    /// @param all the ACLs of the cluster and of the files
    private Plan check(RequestSender kafka, Entry entry, TypedAcls acls, Set<Acl> all) throws Exception {
        var users = new HashSet<String>();
        for (var user : files.entries("users")) users.add(user.required("name"));
        acls.requireEffect(kafka, users);
        if (entry.has("allow") && entry.texts("allow").contains("tenant") && !Boolean.TRUE.equals(entry.flag("nested")))
            TenantRights.requireApart(
                    entry.required("user"),
                    AclArguments.parsePrefix(entry.required("resource")),
                    all,
                    "add nested: true");
        return Plan.of();
    }

    /// Whether the files have this ACL.
    boolean declares(Acl acl) {
        return wanted.contains(acl);
    }

    @Override
    public void prune(Changes changes) throws Exception {
        if (!files.has("acls")) return;
        var self = changes.kafka().user();
        var others = new ArrayList<>(Acls.readIfEnabled(changes.kafka()));
        others.removeIf(acl -> wanted.contains(acl) || !changes.claims().mayPrune("acls", OwnedObject.acl(acl)));
        if (others.removeIf(acl -> acl.principal().equals(self)))
            changes.warn("the ACLs of %s stay: it runs this command".formatted(self));
        if (self.equals(RequestSender.UNKNOWN_USER)
                && others.stream().anyMatch(acl -> acl.resources().type() == ResourceType.CLUSTER))
            changes.warn(
                    "an ACL for the cluster is deleted, and it is unknown whether it is yours: you have not logged in with a password");
        var wait = files.has("users") && !others.stream().allMatch(Acl::isAllowing)
                ? Plan.of(new AwaitLogouts())
                : Plan.of();
        changes.prune(
                others.stream().map(OwnedObject::acl).toList(), wait.then(Plan.of(new Acls.Delete(others, false))));
    }

    /// Nodes close the connections of a deleted user within 5 seconds. Until then its denials must hold.
    private record AwaitLogouts() implements Step {
        @Override
        public String description() {
            return "wait until deleted users are disconnected";
        }

        @Override
        public void run(RequestSender kafka) throws InterruptedException {
            Thread.sleep(Duration.ofSeconds(6));
        }
    }

    static List<?> export(RequestSender kafka, Selection selection) throws IOException, InterruptedException {
        return Acls.readIfEnabled(kafka).stream()
                .filter(acl -> selection.includes(OwnedObject.acl(acl)))
                .map(AclSection::entry)
                .toList();
    }

    /// With `prefix`, the name is taken as it is. That is for the patterns that the commands cannot express.
    static Object entry(Acl acl) {
        var resources = acl.resources();
        boolean isVerbatim = !resources.isForAll()
                && (resources.name().endsWith("*")
                        || resources.type() == ResourceType.USER
                        || (resources.type() == ResourceType.CLUSTER && resources.isPrefix()));
        var resource = resources.type() == ResourceType.CLUSTER && !isVerbatim
                ? "cluster"
                : AclFormat.nameOf(resources.type()) + " "
                        + (isVerbatim ? resources.name() : AclFormat.nameOf(resources));
        return ClusterFile.entry(
                "user",
                acl.principal().replaceFirst("^User:(?=[^:]+$)", ""),
                AclFormat.nameOf(acl.permission()),
                AclFormat.nameOf(acl.operation()),
                "resource",
                resource,
                "prefix",
                isVerbatim ? resources.isPrefix() : null,
                "host",
                acl.host().equals(Acl.ANY_HOST) ? null : acl.host());
    }
}
