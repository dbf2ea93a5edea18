package io.millrace.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The objects of the Kubernetes manifest fit the published schemas, of which Kubernetes' Java client has classes.
@Tag("full")
class ManifestSchemaTest {

    private static final Path MANIFEST = Path.of("..", "deploy", "kubernetes", "millrace.yaml");

    /// Prints a line for each object: its version, its kind, and the object as JSON.
    private static final String TO_JSON = """
            import json, sys, yaml
            for item in yaml.safe_load_all(open(sys.argv[1])):
                print(item["apiVersion"].split("/")[-1], item["kind"], json.dumps(item))
            """;

    /// An object of the manifest.
    ///
    /// @param model the name of the class for its schema, as in `V1StatefulSet`
    private record Item(String model, String json) {

        /// The kind of the object names the class, so this needs reflection.
        ///
        /// @throws IllegalArgumentException when a field is unknown or missing
        void validate() throws Exception {
            var type = Class.forName("io.kubernetes.client.openapi.models." + model);
            try {
                type.getMethod("fromJson", String.class).invoke(null, json);
            } catch (InvocationTargetException e) {
                throw new IllegalArgumentException(model + ": " + e.getCause(), e);
            }
        }
    }

    @Test
    void everyObjectFitsItsSchema() throws Exception {
        var items = items();
        assertEquals(8, items.size(), items.toString());
        for (var item : items) item.validate();
    }

    @Test
    void unknownFieldsAreFound() throws Exception {
        for (var item : items()) {
            if (!item.model().equals("V1StatefulSet")) continue;
            for (var field : List.of("serviceName", "readOnlyRootFilesystem", "mountPath", "whenScaled")) {
                var wrong = new Item(item.model(), item.json().replace("\"" + field + "\"", "\"" + field + "s\""));
                var error = assertThrows(IllegalArgumentException.class, wrong::validate, field);
                assertTrue(String.valueOf(error.getMessage()).contains(field), error.getMessage());
            }
        }
    }

    private static List<Item> items() throws IOException, InterruptedException {
        var process = new ProcessBuilder("python3", "-c", TO_JSON, MANIFEST.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        var lines = new String(process.getInputStream().readAllBytes(), UTF_8)
                .lines()
                .toList();
        assertEquals(0, process.waitFor(), "this test needs python3-yaml");
        return lines.stream()
                .map(line -> line.split(" ", 3))
                .map(parts -> new Item(parts[0].replace("v", "V") + parts[1], parts[2]))
                .toList();
    }
}
