package io.millrace.registry.schema;

import java.util.ArrayDeque;

/// The field of a record that is being read or written, from the outside to the inside: `Order.lines.price`.
public final class FieldPath {

    private final ArrayDeque<String> names = new ArrayDeque<>();

    /// Begins a field, an item or a branch. An empty name adds nothing to the text of the path.
    public void enter(String name) {
        names.addLast(name);
    }

    /// Ends what [#enter] began.
    public void leave() {
        names.removeLast();
    }

    int depth() {
        return names.size();
    }

    /// An exception that names the current field; throw it.
    public RuntimeException malformed(String reason) {
        var path = new StringBuilder();
        for (var name : names) {
            if (!name.isEmpty()) path.append(path.isEmpty() ? "" : ".").append(name);
        }
        return new MalformedRecordException(path.toString(), reason);
    }
}
