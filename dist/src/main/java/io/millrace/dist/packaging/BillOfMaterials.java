package io.millrace.dist.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.dist.BuildException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.UUID;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// The SBOM of a release, in CycloneDX. Maven's plugin lists the jars with their licences; this class adds what
/// Maven does not know: the libraries inside the jars, the Java runtime, and the system of the image.
final class BillOfMaterials {

    private final ObjectNode document;

    /// @param file from the plugin
    BillOfMaterials(Path file) {
        document = (ObjectNode) JsonMapper.shared().readTree(file);
    }

    /// Adds the libraries that are shaded in the jars of this directory.
    ///
    /// @throws BuildException if no component has the checksum of a jar
    void addShadedLibraries(Path lib) throws IOException {
        try (var jars = Files.list(lib)) {
            for (var jar : jars.sorted().toList()) {
                var owner = componentOf(jar);
                for (var library : ShadedLibrary.findIn(jar, owner.path("name").asString())) add(library, owner);
            }
        }
    }

    private JsonNode componentOf(Path jar) throws IOException {
        var checksum = Sha256.of(jar);
        for (var component : document.path("components"))
            if (component.findValuesAsString("content").contains(checksum)) return component;
        throw new BuildException(jar + " is missing in the SBOM");
    }

    /// Several jars can have the same library, so its reference names the jar too.
    private void add(ShadedLibrary library, JsonNode owner) {
        var reference = owner.path("bom-ref").asString() + "|" + library.packageUrl();
        add("library", library.name(), library.version(), library.packageUrl())
                .put("bom-ref", reference)
                .put("group", library.group())
                .put("description", "Shaded in " + owner.path("name").asString());
        for (var dependency : document.path("dependencies"))
            if (dependency.path("ref").equals(owner.path("bom-ref")))
                dependency.withArrayProperty("dependsOn").add(reference);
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
        var url = "pkg:deb/%s/%s@%s?arch=%s&distro=%s-%s&upstream=%s"
                .formatted(
                        source.vendor(),
                        source.name(),
                        URLEncoder.encode(source.version(), UTF_8),
                        Architecture.current().debianName(),
                        source.vendor(),
                        source.release(),
                        source.upstream());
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
