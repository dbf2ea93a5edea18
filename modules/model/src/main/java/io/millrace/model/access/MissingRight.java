package io.millrace.model.access;

import static io.millrace.model.NameText.shellWord;

import io.millrace.model.NameText;
import java.util.Locale;

/// A right that a user lacks for a request, for the error message.
///
/// @param principal type and name of the user, such as `User:anna`
/// @param name      the name of the resource, as in the request: whether there is such a resource is not said
public record MissingRight(String principal, Operation operation, ResourceType type, String name) {

    /// Introduces [#command] in a message. Clients recognise it, and [#OWN_PREFIX] too, so neither may change.
    public static final String GRANTED_WITH = "an administrator grants it with: ";

    /// Part of [#messageForTenant].
    public static final String OWN_PREFIX = " may create topics that begin with ";

    private static final String USER = "User:";

    /// Topic names are not longer. The response must not become much larger than the request.
    private static final int MAX_NAME_CHARS = 249;

    /// For a tenant that has asked for a topic without its prefix: a right to that topic would end the separation
    /// of tenants.
    public String messageForTenant(String prefix) {
        return principal + OWN_PREFIX + "%s, such as %1$s%s".formatted(prefix, shownName());
    }

    /// What is missing, and the command that grants it.
    public String message() {
        var command = command();
        return command.isEmpty() ? reason() : reason() + "; " + GRANTED_WITH + command;
    }

    /// What is missing.
    public String reason() {
        var sources = isForCopies() ? ", and the sources of its records" : "";
        return principal + " needs permission to " + operation + " " + ResourcePattern.of(type, shownName()) + sources;
    }

    private String shownName() {
        return name.length() > MAX_NAME_CHARS ? name.substring(0, MAX_NAME_CHARS) + "..." : name;
    }

    /// Whether this is about reading a topic whose name says that it has copies of records. Then an ACL for the
    /// topic may not be enough.
    public boolean isForCopies() {
        return operation == Operation.READ
                && type == ResourceType.TOPIC
                && (name.startsWith("_") || name.startsWith("dlq."));
    }

    /// The command that grants the right; empty if the name would mean something else in it. Names come from
    /// clients, and people paste the command into a shell.
    public String command() {
        // without its type, a name such as Group:finance would be another principal
        boolean isPlainName = principal.startsWith(USER) && principal.indexOf(':', USER.length()) < 0;
        var user = isPlainName ? principal.substring(USER.length()) : principal;
        boolean isPattern = name.endsWith(ResourcePattern.ANY_NAME) || user.equals("*");
        if (isPattern || name.length() > MAX_NAME_CHARS || !NameText.isTypable(user) || !NameText.isTypable(name))
            return "";
        var resource = type == ResourceType.CLUSTER ? "cluster" : word(type) + " " + shellWord(name);
        return "millrace acl allow " + shellWord(user) + " " + word(operation) + " " + resource;
    }

    /// The name of an operation or type in the command line, such as `describe-configs`.
    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
