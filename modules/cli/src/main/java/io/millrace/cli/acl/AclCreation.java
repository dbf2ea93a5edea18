package io.millrace.cli.acl;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.DryRun;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.NodeAccessSettings;
import io.millrace.cli.query.UnknownNames;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.security.TypedAcls;
import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigValues;
import io.millrace.json.Json;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ResourceType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Adds the ACLs of `acl allow` and `acl deny`.
final class AclCreation {

    private static final String USER = "User:";

    private AclCreation() {}

    /// @param undo the command that removes the ACLs
    static int run(AdminCommand command, DryRun dryRun, TypedAcls typed, boolean mayLockOut, String undo)
            throws Exception {
        if (!dryRun.run(command, typed.plan(command.kafka(), mayLockOut))) return ExitCode.OK;
        var acls = typed.all();
        var warnings = new ArrayList<>(unknownNames(command.kafka(), acls, undo));
        try {
            var settings = NodeAccessSettings.read(command.kafka());
            var warning = warning(settings);
            if (!warning.isEmpty()) warnings.add(warning);
            if (acls.stream().anyMatch(Acl::isForUserGroup))
                groupsWarning(settings).ifPresent(warnings::add);
        } catch (ClientException e) {
            // who may add ACLs need not have the right to read settings; the ACLs are added
            if (!e.isMissingRight()) throw e;
        }
        if (command.json)
            command.print(Json.object(
                    "created",
                    acls.stream().map(AclFormat::toJson).toList(),
                    "warnings",
                    Stream.concat(typed.warnings().stream(), warnings.stream()).toList()));
        else acls.forEach(acl -> command.out().println(acl.toString()));
        warnings.forEach(warning -> command.noteWithCommand("warning: " + warning));
        return ExitCode.OK;
    }

    /// Warnings about users, topics and groups that do not exist.
    ///
    /// @param undo the command that removes the ACLs; empty if none were added
    static Set<String> unknownNames(RequestSender kafka, List<Acl> acls, String undo) throws Exception {
        var warnings = new LinkedHashSet<String>();
        for (var user : acls.stream().map(Acl::principal).distinct().toList())
            if (user.startsWith(USER))
                UnknownNames.user(kafka, user.substring(USER.length()), undo).ifPresent(warnings::add);
        for (var resources : acls.stream().map(Acl::resources).distinct().toList()) {
            if (resources.isPrefix()) continue;
            if (resources.type() == ResourceType.TOPIC)
                UnknownNames.topic(kafka, resources.name(), undo).ifPresent(warnings::add);
            if (resources.type() == ResourceType.GROUP)
                UnknownNames.group(kafka, resources.name(), undo).ifPresent(warnings::add);
        }
        return warnings;
    }

    /// Names the nodes that do not enforce ACLs; empty if there are none.
    static String warning(SortedMap<Integer, ConfigValues> settings) {
        var open = nodesWith(settings, values -> AccessSettings.rules(values) == null);
        return open.isEmpty()
                ? ""
                : "every client may do everything on these nodes: %s; to end that: millrace acl enable".formatted(open);
    }

    /// Names the nodes that do not read groups from tokens, such as nodes of older releases.
    static Optional<String> groupsWarning(SortedMap<Integer, ConfigValues> settings) {
        var nodes = nodesWith(
                settings, values -> values.get(AccessSettings.GROUPS_CLAIM).isEmpty());
        if (nodes.isEmpty()) return Optional.empty();
        return Optional.of("ACLs for groups of users have no effect on these nodes: %s; restart them with %s"
                .formatted(nodes, AccessSettings.GROUPS_CLAIM.name()));
    }

    private static String nodesWith(SortedMap<Integer, ConfigValues> settings, Predicate<ConfigValues> condition) {
        return settings.entrySet().stream()
                .filter(node -> condition.test(node.getValue()))
                .map(node -> node.getKey().toString())
                .collect(Collectors.joining(", "));
    }
}
