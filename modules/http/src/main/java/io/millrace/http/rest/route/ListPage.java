package io.millrace.http.rest.route;

import io.millrace.json.JsonOutput;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// The part of a list that a request selects with `after` and `max`; without them, the whole list.
///
/// @param hasMore whether further items follow
public record ListPage<T>(List<T> items, boolean hasMore) {

    public static final Set<String> PARAMETERS = Set.of("after", "max");

    /// @param all sorted by name
    public static <T> ListPage<T> of(RestRequest request, Collection<T> all, Function<T, String> nameOf)
            throws Problem {
        long max = request.number("max", Integer.MAX_VALUE, 1, Integer.MAX_VALUE);
        var after = request.option("after");
        var rest = all.stream()
                .filter(item -> after.isEmpty() || nameOf.apply(item).compareTo(after.get()) > 0)
                .toList();
        return new ListPage<>(rest.stream().limit(max).toList(), rest.size() > max);
    }

    /// Ends the object of a response. The last page has no field `more`.
    public void endObject(JsonOutput out) {
        if (hasMore) out.field("more", true);
        out.endObject();
    }
}
