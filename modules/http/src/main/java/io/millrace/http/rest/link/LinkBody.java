package io.millrace.http.rest.link;

import io.millrace.client.link.LinkDraft;
import io.millrace.client.link.LinkRequests;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.json.Json;
import io.millrace.json.JsonFields;
import io.millrace.model.Unit;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkSpec;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The body of a request about a link. Each route takes some of its fields.
final class LinkBody {

    private static final int MAX_PATTERNS = 10_000;
    private static final int MAX_SETTINGS = 100;

    final LinkDraft draft = new LinkDraft();
    String name = "";
    boolean isDryRun;
    boolean isOn = true;
    LinkRequest.Repair repair = LinkRequest.Repair.NONE;
    long timeoutMs = LinkRequests.PROMOTION_TIMEOUT.toMillis();
    String topic = "";
    int partition = -1;
    long offset;

    private LinkBody() {}

    /// An empty body has no fields.
    ///
    /// @param fields the names of those that the route takes
    static LinkBody of(RestRequest request, String... fields) throws Problem {
        var body = new LinkBody();
        if (!request.body().hasRemaining()) return body;
        var known = List.of(fields);
        var advice = known.isEmpty() ? "send {}" : "the fields are " + String.join(", ", known);
        requireJson(request.body().array(), advice);
        return RequestJson.parse(request.body().array(), advice, json -> {
            for (var field = json.nextField(); field != null; field = json.nextField()) {
                if (!known.contains(field)) throw json.unknownField();
                body.read(field, json);
            }
            return body;
        });
    }

    private static void requireJson(byte[] body, String advice) throws Problem {
        try {
            Json.parse(body);
        } catch (IllegalArgumentException _) { // the parser's message quotes the text, which may be a password
            throw Problem.invalid("the body is not valid JSON", advice);
        }
    }

    private void read(String field, JsonFields<Problem> json) throws Problem {
        switch (field) {
            case "name" -> name = json.text();
            case "from" -> draft.from = json.text();
            case "source_config" -> draft.sourceSettings = settings(json);
            case "topics" -> draft.topics = json.texts(MAX_PATTERNS);
            case "exclude" -> draft.excludedTopics = json.texts(MAX_PATTERNS);
            case "prefix" -> draft.prefix = json.text();
            case "groups" -> draft.groups = json.texts(MAX_PATTERNS);
            case "exclude_groups" -> draft.excludedGroups = json.texts(MAX_PATTERNS);
            case "schemas" -> draft.copiesSchemas = json.flag();
            case "acls" -> draft.copiesAcls = json.flag();
            case "start_ms" -> draft.startMs = json.isNull() ? LinkSpec.FROM_BEGINNING : json.number(Long.MAX_VALUE);
            case "bytes_per_second" ->
                draft.bytesPerSecond = RequestJson.quantity(json, Unit.BYTES_PER_SECOND, 0, Long.MAX_VALUE);
            case "bridge" -> draft.bridge.putAll(settings(json));
            case "dry_run" -> isDryRun = json.flag();
            case "on" -> isOn = json.flag();
            case "repair" -> repair = repair(json);
            case "timeout_ms" -> timeoutMs = RequestJson.millis(json, 1, Integer.MAX_VALUE);
            case "topic" -> topic = json.text();
            case "partition" -> partition = (int) json.number(Integer.MAX_VALUE);
            case "offset" -> offset = json.number(Long.MAX_VALUE);
            default -> throw json.unknownField();
        }
    }

    private static LinkRequest.Repair repair(JsonFields<Problem> json) throws Problem {
        return switch (json.text()) {
            case "none" -> LinkRequest.Repair.NONE;
            case "skip_gap" -> LinkRequest.Repair.SKIP_GAP;
            case "truncate" -> LinkRequest.Repair.TRUNCATE;
            default -> throw json.invalid("repair must be none, skip_gap or truncate");
        };
    }

    private static Map<String, String> settings(JsonFields<Problem> json) throws Problem {
        var settings = new TreeMap<String, String>();
        json.startObject();
        for (var setting = json.nextField(); setting != null; setting = json.nextField()) {
            if (settings.size() == MAX_SETTINGS) throw json.invalid("more than %d settings".formatted(MAX_SETTINGS));
            settings.put(setting, json.scalar());
        }
        return settings;
    }
}
