package io.millrace.client.plan;

import java.util.List;

/// A step that changes several objects, and has a line for each. The lines are a list, because a name in them can have
/// a line break.
public interface BatchStep extends Step {

    @Override
    List<String> descriptions();

    @Override
    default String description() {
        return String.join("; ", descriptions());
    }

    /// The lines of a step that does the same with all its objects.
    static List<String> lines(String action, List<?> objects) {
        return objects.stream().map(object -> action + object).toList();
    }
}
