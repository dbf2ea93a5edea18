package io.millrace.cli.query;

import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.group.GroupCatalog;
import io.millrace.client.security.Users;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.config.SpellingSuggestion;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.Callable;

/// Warnings about names in ACLs and quotas that the cluster does not have, because they may be misspelt. They
/// are no errors: users with a certificate or a token are not in the list of users, and topics and groups may be
/// created later. There is no warning about what this client may not list.
public final class UnknownNames {

    private static final String ANY = "*";

    /// The user of clients that have not logged in.
    private static final String ANONYMOUS = "ANONYMOUS";

    private UnknownNames() {}

    /// @param name the name of a user, without a type
    /// @param undo the command that undoes what was done with the name; empty if nothing was
    public static Optional<String> user(RequestSender kafka, String name, String undo) throws Exception {
        // distinguished names are those of certificates
        if (name.equals(ANY) || name.equals(ANONYMOUS) || name.contains("=")) return Optional.empty();
        return find(
                () -> Users.read(kafka).mechanisms().keySet(),
                name,
                "there is no user %s with a password",
                "clients need a certificate or a token to be that user",
                undo);
    }

    /// @param undo as for [#user]
    public static Optional<String> topic(RequestSender kafka, String name, String undo) throws Exception {
        return find(
                () -> TopicMetadata.overview(kafka).stream()
                        .map(topic -> topic.name())
                        .toList(),
                name,
                "there is no topic %s yet",
                "",
                undo);
    }

    /// @param undo as for [#user]
    public static Optional<String> group(RequestSender kafka, String name, String undo) throws Exception {
        return find(
                () -> GroupCatalog.readAvailable(kafka).groups().stream()
                        .map(group -> group.groupId())
                        .toList(),
                name,
                "there is no group %s yet",
                "",
                undo);
    }

    /// @param otherwise what follows if no existing name is similar
    private static Optional<String> find(
            Callable<Collection<String>> existing, String name, String missing, String otherwise, String undo)
            throws Exception {
        try {
            var names = existing.call();
            if (name.equals(ANY) || names.isEmpty() || names.contains(name)) return Optional.empty();
            var next = SpellingSuggestion.suggestWord(name, names)
                    .map(near -> "did you mean " + near + "?" + (undo.isEmpty() ? "" : " To undo this: " + undo))
                    .orElse(otherwise);
            return Optional.of(missing.formatted(name) + (next.isEmpty() ? "" : "; " + next));
        } catch (ClientException e) {
            if (!e.isMissingRight()) throw e;
            return Optional.empty(); // who may add ACLs need not have the right to list everything
        }
    }
}
