package io.millrace.dist.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.dist.BuildException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.UUID;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// The SBOM of a release, in CycloneDX. Maven's plugin lists the jars with their licences; this class adds what
/// Maven does not know: the Java runtime, and the system of the image.
final class BillOfMaterials {

    private final ObjectNode document;

    /// @param file from the plugin
    BillOfMaterials(Path file) {
        document = (ObjectNode) JsonMapper.shared().readTree(file);
    }

    /// @throws BuildException if no component has the checksum of a jar in this directory
    void requireAll(Path lib) throws IOException {
        var checksums = document.path("components").findValuesAsString("content");
        try (var jars = Files.list(lib)) {
            for (var jar : jars.toList())
                if (!checksums.contains(Sha256.of(jar))) throw new BuildException(jar + " is missing in the SBOM");
        }
    }

    /// Adds the JDK of this process, from which the runtime of the packages is linked.
    void addRuntime() {
        var version = Runtime.version().toString();
        add("platform", "openjdk", version, "pkg:generic/openjdk@" + URLEncoder.encode(version, UTF_8))
                .put("publisher", System.getProperty("java.vendor"))
                .put("description", "The runtime in the packages that contain Java")
                .putArray("licenses")
                .addObject()
                .put("expression", "GPL-2.0-only WITH Classpath-exception-2.0");
    }

    void add(DebianLibraries.Source source) {
        var url = "pkg:deb/%s/%s@%s?arch=%s"
                .formatted(
                        source.vendor(),
                        source.name(),
                        URLEncoder.encode(source.version(), UTF_8),
                        Architecture.current().debianName());
        add("library", source.name(), source.version(), url)
                .put("description", "Only in the container image, with its licence in /usr/share/doc");
    }

    private ObjectNode add(String type, String name, String version, String packageUrl) {
        return document.withArrayProperty("components")
                .addObject()
                .put("type", type)
                .put("bom-ref", packageUrl)
                .put("name", name)
                .put("version", version)
                .put("purl", packageUrl);
    }

    void write(Path file, FileTime time) throws IOException {
        document.withObjectProperty("metadata")
                .put("timestamp", time.toString())
                .withObjectProperty("component")
                .put("name", "millrace")
                .put("description", "A message broker that speaks Kafka's protocol");
        // follows from the contents, so that only equal documents have the same number
        document.put(
                "serialNumber",
                "urn:uuid:" + UUID.nameUUIDFromBytes(document.toString().getBytes(UTF_8)));
        Files.writeString(file, document.toPrettyString() + "\n");
    }
}
