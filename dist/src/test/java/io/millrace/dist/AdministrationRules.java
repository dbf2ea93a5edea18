package io.millrace.dist;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Keeps each administrative operation in the module `client`, where commands and routes share it.
final class AdministrationRules {

    /// The classes that still send requests with Kafka's Admin client. Remove classes from this list; add none.
    static final Set<String> ADMIN_USERS = Set.of(
            "cli/Version",
            "cli/apply/PasswordCheck",
            "cli/cluster/ClusterBalance",
            "cli/cluster/NodeUnregistration",
            "cli/command/ConnectionOptions",
            "cli/command/NodeConnections",
            "cli/group/OffsetBackups",
            "cli/query/TopicQueries",
            "cli/query/TransactionQueries",
            "cli/records/DelayOptions",
            "cli/records/PlannedTopic",
            "cli/schema/RegistryOptions",
            "cli/topic/TopicRecoverPartition",
            "cli/txn/OpenTransaction",
            "cli/txn/TxnAbort",
            "cli/txn/TxnFence",
            "cli/txn/TxnList",
            "cli/txn/TxnProducers",
            "node/AotTrainingClient");

    private static final Pattern ADMIN_REQUEST =
            Pattern.compile(".*/(Forwarding|Cluster|Kafka)?Admin(Client)?#[a-z]+[A-Z].*");

    private AdministrationRules() {}

    static List<String> violations(ClassReferences references) {
        var name = references.name();
        var found = new ArrayList<String>();
        if (usesAdmin(references) && !ADMIN_USERS.contains(sourceOf(references)))
            found.add(name + " uses Kafka's Admin client (use the module client)");
        if (name.startsWith("io/millrace/http/rest/"))
            for (var used : references.classes())
                if (used.endsWith("RequestData")) found.add(name + " -> " + used + " (use the module client)");
        return found;
    }

    static boolean usesAdmin(ClassReferences references) {
        return references.members().stream().anyMatch(ADMIN_REQUEST.asMatchPredicate());
    }

    /// The outermost class, without `io/millrace/`.
    static String sourceOf(ClassReferences references) {
        return references.name().replaceAll("^io/millrace/|[$].*", "");
    }
}
