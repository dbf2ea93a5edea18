package io.millrace.http.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.http.flow.FlowHistory;
import io.millrace.http.rest.message.RecordCodecs;
import io.millrace.http.rest.metrics.MetricsSources;
import io.millrace.http.rest.metrics.SampledMetrics;
import io.millrace.model.metrics.MemoryAccount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Compares `openapi.json` with the code. The acceptance tests compare it with the responses of a node.
class ApiDescriptionTest {

    private static final Path SOURCES = Path.of("../../modules/http/src/main/java/io/millrace/http/rest");

    /// A call that writes a field with a fixed name.
    private static final Pattern FIELD = Pattern.compile(
            "\\b(?:field|optionalField|nullField|jsonField|base64Field|startObject|startArray)\\(\\s*\"(\\w+)\"");

    private static final SampledMetrics NOTHING_MEASURED = new SampledMetrics() {
        @Override
        public FlowHistory flows() {
            return new FlowHistory(0);
        }

        @Override
        public List<String> series() {
            return List.of();
        }

        @Override
        public List<Sample> samples(Duration length) {
            return List.of();
        }

        @Override
        public List<TopicTraffic> traffic() {
            return List.of();
        }
    };

    private final JsonNode document = new ObjectMapper().readTree(ApiDescription.read());

    private static RestApi api() {
        return new RestApi(
                _ -> {
                    throw new UnsupportedOperationException();
                },
                (_, _, _) -> {
                    throw new UnsupportedOperationException();
                },
                (_, _) -> false,
                new MetricsSources(NOTHING_MEASURED, (_, _) -> Optional.empty(), MemoryAccount.UNLIMITED),
                new RecordCodecs((_, _, _, _, _) -> List.of(), (_, _, _, _) -> List.of()),
                100);
    }

    /// The names of the query parameters by method and path.
    @Test
    void everyRouteIsDescribedWithItsParameters() {
        var routes = new TreeMap<String, Set<String>>();
        for (var route : api().routes())
            routes.put(route.method() + " /" + route.path(), new TreeSet<>(route.parameters()));

        var described = new TreeMap<String, Set<String>>();
        for (var path : document.at("/paths").properties()) {
            for (var operation : path.getValue().properties()) {
                if (operation.getKey().equals("parameters")) continue;
                var names = new TreeSet<String>();
                for (var each : operation.getValue().path("parameters")) {
                    var parameter = each.has("$ref")
                            ? document.at(each.path("$ref").asString().substring(1))
                            : each;
                    if (parameter.path("in").asString().equals("query"))
                        names.add(parameter.path("name").asString());
                }
                described.put(operation.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), names);
            }
        }
        assertEquals(routes, described);
    }

    @Test
    void everyFieldThatIsWrittenIsDescribed() throws IOException {
        var written = new TreeSet<String>();
        try (var files = Files.walk(SOURCES).filter(Files::isRegularFile)) {
            for (var file : files.toList())
                FIELD.matcher(Files.readString(file)).results().forEach(call -> written.add(call.group(1)));
        }
        var described = new TreeSet<String>();
        collectFields(document, described);
        written.removeAll(described);
        assertEquals(Set.of(), written);
    }

    private static void collectFields(JsonNode schema, Set<String> names) {
        schema.path("properties").propertyNames().forEach(names::add);
        for (var part : schema) collectFields(part, names);
    }

    /// A reference that leads nowhere, or a part that nothing refers to.
    @Test
    void everyComponentIsReferredTo() {
        var references = new TreeSet<String>();
        for (var reference : document.findValues("$ref")) references.add(reference.asString());
        var components = new TreeSet<String>();
        for (var kind : Set.of("schemas", "responses", "parameters"))
            document.at("/components/" + kind)
                    .propertyNames()
                    .forEach(name -> components.add("#/components/%s/%s".formatted(kind, name)));
        assertEquals(components, references);
    }
}
