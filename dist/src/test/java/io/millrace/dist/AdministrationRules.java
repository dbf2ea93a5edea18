package io.millrace.dist;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Keeps each administrative operation in the module `client`, where commands and routes share it.
final class AdministrationRules {

    /// The only classes that send requests with Kafka's Admin client. They try a login, find or probe the nodes
    /// before there is a connection, or train the start-up cache with the requests of real clients. Add none.
    static final Set<String> ADMIN_USERS = Set.of(
            "cli/apply/PasswordCheck",
            "cli/command/ConnectionOptions",
            "cli/command/NodeConnections",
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
