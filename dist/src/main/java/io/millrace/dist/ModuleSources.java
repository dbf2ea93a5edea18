package io.millrace.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The modules of a checkout that belong to the distribution: every folder with `src/main/java` in
/// `modules` and in `testing`, which has the simulator of `millrace sim`.
final class ModuleSources {

    private static final Pattern VERSION =
            Pattern.compile("<artifactId>millrace</artifactId>\\s*<version>([^<]+)</version>");

    private final Path checkout;
    private final List<Path> modules = new ArrayList<>();
    private final String version;
    private final String commit;

    ModuleSources(Path checkout) throws IOException {
        this.checkout = checkout;
        for (var parent : List.of("modules", "testing")) {
            try (var folders = Files.list(checkout.resolve(parent))) {
                folders.filter(folder -> Files.isDirectory(folder.resolve("src/main/java")))
                        .sorted()
                        .forEach(modules::add);
            }
        }
        var pom = checkout.resolve("pom.xml");
        var found = VERSION.matcher(Files.readString(pom));
        if (!found.find()) throw new BuildException(pom + " does not state the version of millrace.");
        version = found.group(1);
        commit = GitCommit.of(checkout);
    }

    /// The folders of the modules.
    List<Path> modules() {
        return modules;
    }

    /// The version of the product.
    String version() {
        return version;
    }

    /// See [GitCommit#of].
    String commit() {
        return commit;
    }

    /// Every Java file of all modules.
    List<Path> javaFiles() throws IOException {
        var files = new ArrayList<Path>();
        for (var module : modules) {
            try (var all = Files.walk(module.resolve("src/main/java"))) {
                all.filter(file -> file.toString().endsWith(".java")).forEach(files::add);
            }
        }
        return files;
    }

    /// The folder of the module that `source` belongs to.
    Path moduleOf(Path source) {
        return checkout.resolve(checkout.relativize(source).subpath(0, 2));
    }
}
