package io.millrace.dist.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;

/// The files of a release, for `dist/release`. The same commit, JDK and Debian packages give the same bytes.
///
/// The packages have no start-up caches, because the JVM never writes the same cache twice.
///
/// @param time of the commit; all files in the packages have it
record Release(String version, FileTime time) {

    /// @param module       the module `dist`, after Maven has built the archive and the bill of materials
    /// @param distribution without a Java runtime
    /// @param directory    new or empty
    void write(Path module, Path distribution, Path directory) throws IOException, InterruptedException {
        var name = "millrace-" + version;
        var home = directory.resolve(name);
        BundledDistribution.create(distribution, home, time);
        BundledDistribution.addJdkClassArchive(home);
        var debianPackages = Packages.write(module, home, directory, version, time);
        BundledDistribution.deleteAll(home);

        Files.copy(module.resolve("target/" + name + ".tar.gz"), directory.resolve(name + ".tar.gz"));
        Packages.archive(
                distribution.resolve("deploy/helm/millrace"), "millrace", time, directory.resolve(name + ".tgz"));
        var materials = new BillOfMaterials(module.resolve("target/bom.json"));
        materials.addShadedLibraries(distribution.resolve("lib"));
        materials.addRuntime();
        debianPackages.forEach(materials::add);
        materials.write(directory.resolve(name + ".cdx.json"), time);
        writeChecksums(directory);
    }

    /// In the format that `sha256sum --check` reads.
    private static void writeChecksums(Path directory) throws IOException {
        var lines = new ArrayList<String>();
        try (var files = Files.list(directory)) {
            for (var file : files.sorted().toList()) lines.add(Sha256.of(file) + "  " + file.getFileName());
        }
        Files.write(directory.resolve("SHA256SUMS"), lines);
    }
}
