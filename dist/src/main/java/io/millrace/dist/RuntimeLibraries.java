package io.millrace.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The libraries that the product runs with, all of them, as `dist/libraries.txt` lists them.
///
/// Maven resolves the same list from the poms of the modules, which takes it longer than the whole build takes
/// here. A test compares the two.
final class RuntimeLibraries {

    private static final String COPY = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies";

    private final List<Library> libraries;
    private final Path lib;

    /// @param groupId    for example `org.slf4j`
    /// @param artifactId for example `slf4j-api`
    /// @param version    for example `2.0.20`
    record Library(String groupId, String artifactId, String version) {

        static Library parse(String line) {
            var parts = line.split(":", -1);
            if (parts.length != 3) throw new BuildException("'" + line + "' is not group:artifact:version.");
            return new Library(parts[0], parts[1], parts[2]);
        }

        /// The name of its jar in the distribution, the same that Maven gives it there.
        String jarName() {
            return groupId + "." + artifactId + "-" + version + ".jar";
        }

        /// Where its jar is in a local Maven repository.
        Path in(Path repository) {
            return repository
                    .resolve(groupId.replace('.', '/'))
                    .resolve(artifactId)
                    .resolve(version)
                    .resolve(artifactId + "-" + version + ".jar");
        }

        /// A dependency without the dependencies of its own: those are in the list, too.
        private String dependency() {
            return """
                    <dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>
                      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
                    </dependency>
                    """.formatted(groupId, artifactId, version);
        }
    }

    /// @param list a text file, one `group:artifact:version` a line
    /// @param lib  the folder for the jars
    RuntimeLibraries(Path list, Path lib) throws IOException {
        this.libraries = Files.readAllLines(list).stream().map(Library::parse).toList();
        this.lib = lib;
    }

    /// The jars, in the order of the list; there after [#provide].
    List<Path> jars() {
        return libraries.stream().map(library -> lib.resolve(library.jarName())).toList();
    }

    /// Copies what is not there yet from the local repository, and has Maven download the rest.
    void provide(Path repository, String maven) throws IOException {
        var missing = new ArrayList<Library>();
        for (var library : libraries) {
            var jar = lib.resolve(library.jarName());
            if (Files.exists(jar)) continue;
            var local = library.in(repository);
            if (Files.exists(local)) Files.copy(local, jar);
            else missing.add(library);
        }
        if (!missing.isEmpty()) download(missing, maven);
    }

    private void download(List<Library> missing, String maven) throws IOException {
        System.out.println("downloading " + missing.size() + " libraries");
        if (maven.isEmpty()) {
            throw new BuildException(
                    missing.size() + " libraries have to be downloaded, which needs Maven 3.10 or newer,"
                            + " and there is no mvn on the PATH: install the package maven.");
        }
        var pom = Files.writeString(Files.createTempFile(lib, "libraries", ".xml"), """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>io.millrace</groupId><artifactId>libraries</artifactId><version>1</version>
                  <packaging>pom</packaging>
                  <dependencies>
                %s  </dependencies>
                </project>
                """.formatted(String.join(
                "", missing.stream().map(Library::dependency).toList())));
        try {
            run(
                    maven,
                    "-B",
                    "-Dstyle.color=never",
                    "-f",
                    pom.toString(),
                    COPY,
                    "-DoutputDirectory=" + lib,
                    "-Dmdep.prependGroupId=true");
        } finally {
            Files.delete(pom);
        }
        for (var library : missing) {
            if (!Files.exists(lib.resolve(library.jarName()))) {
                throw new BuildException("Maven did not download " + library.jarName() + ".");
            }
        }
    }

    private static void run(String... command) throws IOException {
        var process = new ProcessBuilder(command).inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy)); // Ctrl-C ends Maven, too
        try {
            int code = process.waitFor();
            if (code != 0)
                throw new BuildException("Maven could not download the libraries: it ended with " + code + ".");
        } catch (InterruptedException e) {
            process.destroy();
            throw new BuildException("interrupted while Maven downloaded the libraries.");
        }
    }
}
