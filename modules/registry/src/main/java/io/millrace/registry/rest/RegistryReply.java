package io.millrace.registry.rest;

import io.millrace.json.JsonObjectBuilder;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValues;
import io.millrace.registry.rest.RegistryAccess.Action;
import io.millrace.registry.state.Decision;
import io.millrace.registry.state.Decision.Accepted;
import io.millrace.registry.state.Decision.Refused;
import io.millrace.registry.state.RecordCodec;
import io.millrace.registry.state.RegistryError;
import io.millrace.registry.state.TopicRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/// A response, and the records that have to be stored before it is sent.
///
/// @param records to append to the topic `_schemas`, all or none; empty for most requests
/// @param status  of HTTP
/// @param headers such as `Content-Type`
/// @param body    empty only with the status 204
public record RegistryReply(List<TopicRecord> records, int status, Map<String, String> headers, String body) {

    private static final Map<String, String> HEADERS = Map.of("Content-Type", "application/vnd.schemaregistry.v1+json");

    static RegistryReply of(JsonValue body) {
        return ofText(JsonValues.print(body));
    }

    static RegistryReply ofText(String body) {
        return new RegistryReply(List.of(), 200, HEADERS, body);
    }

    /// The response to a decision, whose result `render` turns into the body.
    static <T> RegistryReply of(Decision<T> decision, Function<T, JsonValue> render) {
        return after(decision, result -> of(render.apply(result)));
    }

    /// The response that `next` makes of the result of a decision. If both succeed, it has the records of both.
    static <T> RegistryReply after(Decision<T> decision, Function<T, RegistryReply> next) {
        return switch (decision) {
            case Refused<T>(var error, var message) -> refusal(error, message);
            case Accepted<T>(var changes, var result) -> {
                var reply = next.apply(result);
                var records = Stream.concat(changes.stream().map(RecordCodec::encode), reply.records.stream());
                yield reply.status == 200 ? reply.withRecords(records.toList()) : reply;
            }
        };
    }

    /// The response to a request that is refused, or whose records could not be stored.
    public static RegistryReply refusal(RegistryError error, String message) {
        var body = new JsonObjectBuilder()
                .put("error_code", error.code())
                .put("message", message)
                .build();
        return new RegistryReply(List.of(), error.httpStatus(), HEADERS, JsonValues.print(body));
    }

    /// The response to a client that has no right for this.
    static RegistryReply forbidden(Action action, String subject) {
        String what = subject.isEmpty() ? "everything" : "the subject '" + subject + "'";
        return refusal(
                RegistryError.FORBIDDEN,
                "You have no permission to "
                        + switch (action) {
                            case READ -> "read " + what;
                            case REGISTER -> "register schemas for " + what;
                            case CHANGE -> "change or delete " + what;
                        }
                        + ".");
    }

    /// The same response when its records are stored.
    public RegistryReply withoutRecords() {
        return withRecords(List.of());
    }

    /// The same response with other records.
    public RegistryReply withRecords(List<TopicRecord> others) {
        return new RegistryReply(others, status, headers, body);
    }

    RegistryReply withoutBody() {
        return new RegistryReply(records, 204, Map.of(), "");
    }

    RegistryReply withHeader(String name, String value) {
        var more = new TreeMap<>(headers);
        more.put(name, value);
        return new RegistryReply(records, status, more, body);
    }
}
