package io.millrace.client.why;

import io.millrace.client.FieldNames;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The answer to `millrace why`.
///
/// @param type   `group` or `topic`
/// @param status how it is doing, as a sentence
/// @param causes the most likely first; none if all is well
/// @param gaps   what could not be checked, in sentences
public record Diagnosis(String type, String name, String status, List<Cause> causes, List<String> gaps) {

    /// Further causes of one kind are left out.
    private static final int MAX_PER_KIND = 3;

    public Diagnosis {
        causes = causes.stream()
                .distinct()
                .collect(Collectors.groupingBy(Cause::kind, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(ofKind -> ofKind.stream().limit(MAX_PER_KIND))
                .toList();
    }

    /// The JSON document, as a tree of maps and lists. Its names are single words, so they have one spelling.
    public Object document() {
        var names = FieldNames.SNAKE_CASE;
        var documents = causes.stream()
                .map(cause -> names.object()
                        .put("cause", cause.kind().label())
                        .put("summary", cause.summary())
                        .put("advice", cause.advice())
                        .text("command", cause.command())
                        .values())
                .toList();
        var fields = names.object().put("type", type).put("name", name);
        if (type.equals("topic")) fields.put("topic", name);
        return fields.put("status", status)
                .put("causes", documents)
                .put("gaps", gaps)
                .values();
    }
}
