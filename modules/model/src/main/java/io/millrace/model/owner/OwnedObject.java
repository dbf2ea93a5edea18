package io.millrace.model.owner;

import io.millrace.model.access.Acl;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// An object that a cluster file can declare.
///
/// @param name is stored, so its spelling for ACLs and quotas never changes
public record OwnedObject(Kind kind, String name) implements Comparable<OwnedObject> {

    /// Encoded by position; append new values at the end.
    public enum Kind {
        /// A topic or a view.
        TOPIC,
        QUEUE,
        SUBJECT,
        USER,
        ACL,
        QUOTA
    }

    public static OwnedObject topic(String name) {
        return new OwnedObject(Kind.TOPIC, name);
    }

    public static OwnedObject queue(String name) {
        return new OwnedObject(Kind.QUEUE, name);
    }

    /// The default context is left out, as in the registry.
    public static OwnedObject subject(String name) {
        return new OwnedObject(Kind.SUBJECT, name.replaceFirst("^:\\.:", ""));
    }

    public static OwnedObject user(String name) {
        return new OwnedObject(Kind.USER, name);
    }

    public static OwnedObject acl(Acl acl) {
        var resources = acl.resources();
        var rule = String.join(
                " ",
                acl.permission().name(),
                acl.operation().name(),
                resources.type().name(),
                resources.isPrefix() ? "prefixed" : "literal");
        return new OwnedObject(
                Kind.ACL,
                String.join(
                        " ",
                        word(acl.principal()),
                        rule.toLowerCase(Locale.ROOT),
                        word(resources.name()),
                        word(acl.host())));
    }

    /// @param entity names by entity type; null or empty for the default quota
    public static OwnedObject quota(Map<String, ? extends @Nullable String> entity) {
        var parts = new TreeSet<String>();
        entity.forEach((type, name) -> parts.add(type + "=" + (name == null ? "" : word(name))));
        return new OwnedObject(Kind.QUOTA, String.join(" ", parts));
    }

    /// The topic whose ACLs hold for a subject, in every context.
    public static String topicOfSubject(String subject) {
        return subject.replaceFirst("^:\\.[^:]*:", "").replaceFirst("(?<=.)-(key|value)$", "");
    }

    /// The words in the name of an ACL or a quota, without their escapes.
    public List<String> words() {
        var words = new ArrayList<String>();
        var word = new StringBuilder();
        boolean isEscaped = false;
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (!isEscaped && c == ' ') {
                words.add(word.toString());
                word.setLength(0);
            } else if (isEscaped || c != '\\') word.append(c);
            isEscaped = !isEscaped && c == '\\';
        }
        words.add(word.toString());
        return words;
    }

    private static String word(String text) {
        return text.replace("\\", "\\\\").replace(" ", "\\ ");
    }

    @Override
    public int compareTo(OwnedObject other) {
        return kind == other.kind ? name.compareTo(other.name) : kind.compareTo(other.kind);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof OwnedObject object && compareTo(object) == 0;
    }

    /// The same in every process, unlike the hash code of an enum constant.
    @Override
    public int hashCode() {
        return name.hashCode();
    }

    /// As in `topic orders`.
    @Override
    public String toString() {
        return (kind == Kind.ACL ? "ACL" : kind.name().toLowerCase(Locale.ROOT)) + " " + name;
    }
}
