package io.millrace.registry.state;

/// The name of a subject and its context, which clients write as `:.context:name`. Without a context it is the
/// default one.
///
/// @param context begins with a dot
/// @param name    empty if the whole context is meant
public record SubjectName(String context, String name) {

    public static final String DEFAULT_CONTEXT = ".";

    /// Its settings apply to all contexts that have none.
    public static final String GLOBAL_CONTEXT = ".__GLOBAL";

    /// All subjects of all contexts, in filters.
    public static final String ALL_CONTEXTS = ":*:";

    public static SubjectName parse(String text) {
        if (!text.startsWith(":.")) return new SubjectName(DEFAULT_CONTEXT, text);
        int end = text.indexOf(':', 2);
        return end < 0
                ? new SubjectName(text.substring(1), "")
                : new SubjectName(text.substring(1, end), text.substring(end + 1));
    }

    /// The only spelling of `text` that the state uses: the default context is left out.
    public static String normalize(String text) {
        return parse(text).text();
    }

    public String text() {
        return context.equals(DEFAULT_CONTEXT) ? name : ":" + context + ":" + name;
    }

    public boolean isInDefaultContext() {
        return context.equals(DEFAULT_CONTEXT);
    }

    /// The subject that a schema of this subject means by `reference`: in its own context, unless it names one.
    public String resolve(String reference) {
        var other = parse(reference);
        return other.isInDefaultContext() ? new SubjectName(context, other.name).text() : other.text();
    }

    /// Whether `scope` covers `subject`: it is the same subject, its context, or empty, which covers everything.
    static boolean isWithin(String scope, String subject) {
        if (scope.isEmpty() || scope.equals(subject)) return true;
        var covering = parse(scope);
        return covering.name.isEmpty()
                && (covering.context.equals(GLOBAL_CONTEXT) || covering.context.equals(parse(subject).context));
    }

    /// Whether `subject` begins with `prefix`, which may name a context, or [#ALL_CONTEXTS].
    static boolean hasPrefix(String subject, String prefix) {
        var name = parse(subject);
        if (prefix.startsWith(ALL_CONTEXTS)) return name.name.startsWith(prefix.substring(ALL_CONTEXTS.length()));
        var wanted = parse(prefix);
        return name.context.equals(wanted.context) && name.name.startsWith(wanted.name);
    }

    /// Whether schemas can be registered under this name.
    public boolean isValid() {
        return !name.isEmpty() && !context.equals(GLOBAL_CONTEXT) && hasValidText();
    }

    /// Whether settings can be stored for this name, which may be a context.
    public boolean isValidForSettings() {
        return hasValidText();
    }

    private boolean hasValidText() {
        return !name.equals("__GLOBAL")
                && !name.equals("__EMPTY")
                && text().chars().noneMatch(Character::isISOControl);
    }
}
