package io.millrace.dist.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// A library whose classes were copied into the jar of another library, so that Maven does not know of it.
record ShadedLibrary(String group, String name, String version) {

    /// The end of a line in `META-INF/DEPENDENCIES`: group, name, type and version.
    private static final Pattern DEPENDENCY = Pattern.compile("(?m) ([\\w.-]+):([\\w.-]+):\\w+:(\\S+)$");

    /// The libraries that a jar has records of, in the order of their names.
    ///
    /// @param ownName the artifact id of the jar
    static List<ShadedLibrary> findIn(Path jar, String ownName) throws IOException {
        var found = new TreeSet<>(Comparator.comparing(ShadedLibrary::packageUrl));
        try (var zip = new ZipFile(jar.toFile())) {
            var ownPom = "";
            for (var path : zip.stream().map(ZipEntry::getName).toList()) {
                if (!path.startsWith("META-INF/maven/") || !path.endsWith("/pom.properties")) continue;
                var library = parse(read(zip, path));
                if (library.name().equals(ownName)) ownPom = read(zip, path.replace("pom.properties", "pom.xml"));
                else found.add(library);
            }
            // Libraries that Maven has not built, such as gRPC and Protobuf, have no pom.properties.
            if (!found.isEmpty()) found.addAll(dependencies(zip, ownPom));
        }
        return List.copyOf(found);
    }

    String packageUrl() {
        return "pkg:maven/%s/%s@%s".formatted(group, name, version);
    }

    /// The dependencies that Apache's builds list in a jar, without those that its pom keeps from being shaded.
    private static List<ShadedLibrary> dependencies(ZipFile zip, String pom) throws IOException {
        return DEPENDENCY
                .matcher(read(zip, "META-INF/DEPENDENCIES"))
                .results()
                .map(line -> new ShadedLibrary(line.group(1), line.group(2), line.group(3)))
                .filter(library -> !pom.contains("<exclude>%s:%s</exclude>".formatted(library.group(), library.name())))
                .toList();
    }

    private static ShadedLibrary parse(String text) throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(text));
        return new ShadedLibrary(
                properties.getProperty("groupId", ""),
                properties.getProperty("artifactId", ""),
                properties.getProperty("version", ""));
    }

    /// Empty if the jar has no such file.
    private static String read(ZipFile zip, String path) throws IOException {
        var entry = zip.getEntry(path);
        if (entry == null) return "";
        try (var in = zip.getInputStream(entry)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
