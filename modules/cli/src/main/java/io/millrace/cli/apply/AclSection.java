package io.millrace.cli.apply;

import io.millrace.cli.acl.AclArguments;
import io.millrace.cli.acl.AclFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.client.security.Acls;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The list `acls`. An entry has the arguments of `acl allow` or `acl deny`.
final class AclSection implements Section {

    private final Entry top;
    private final Set<Acl> wanted = new LinkedHashSet<>();

    AclSection(Entry top) throws CommandException {
        this.top = top;
        for (var entry : top.entries("acls")) wanted.addAll(read(entry));
    }

    static List<Acl> read(Entry entry) throws CommandException {
        entry.allow(List.of("user", "allow", "deny", "resource", "prefix", "group", "host"));
        if (entry.has("allow") == entry.has("deny")) throw entry.invalid("an ACL has either allow or deny");
        var permission = entry.has("allow") ? Acl.Permission.ALLOW : Acl.Permission.DENY;
        var user = entry.required("user");
        var resource =
                entry.has("resource") ? List.of(entry.required("resource").split(" ", 2)) : List.<String>of();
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
        changes.add(top.entries("acls").getFirst(), () -> {
            var missing = new LinkedHashSet<>(wanted);
            Acls.read(changes.kafka()).forEach(missing::remove);
            return missing.isEmpty() ? Plan.of() : Plan.of(new Acls.Create(List.copyOf(missing), false));
        });
    }

    @Override
    public void prune(Changes changes) throws Exception {
        if (!top.has("acls")) return;
        var self = changes.kafka().user();
        var others = new ArrayList<>(Acls.readIfEnabled(changes.kafka()));
        others.removeAll(wanted);
        if (others.removeIf(acl -> acl.principal().equals(self)))
            changes.warn("the ACLs of %s stay: it runs this command".formatted(self));
        if (self.equals(RequestSender.UNKNOWN_USER)
                && others.stream().anyMatch(acl -> acl.resources().type() == ResourceType.CLUSTER))
            changes.warn(
                    "an ACL for the cluster is deleted, and it is unknown whether it is yours: you have not logged in with a password");
        if (top.has("users") && !others.stream().allMatch(Acl::isAllowing)) changes.add(Plan.of(new AwaitLogouts()));
        if (!others.isEmpty()) changes.add(Plan.of(new Acls.Delete(others, false)));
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

    static List<?> export(RequestSender kafka) throws IOException, InterruptedException {
        return Acls.readIfEnabled(kafka).stream().map(AclSection::entry).toList();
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
