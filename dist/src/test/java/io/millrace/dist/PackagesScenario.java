package io.millrace.dist;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.dist.packaging.Packages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Builds the packages, installs each as people do, and runs the main job of the README with it: start a node, produce
/// a record, consume it. The files in `deploy` run clusters of the container image.
@Tag("nightly")
@Tag("packages")
@Isolated
class PackagesScenario {

    private static final String VERSION = System.getProperty("dist.version", "");
    private static final long MAX_IMAGE_BYTES = 150_000_000;

    private static final Path PACKAGES = Path.of("target/packages").toAbsolutePath();

    @BeforeAll
    static void build() throws Exception {
        InstallationScript.assertPossible();
        assertTrue(InstallationScript.succeeds("apt-get", "--version"), "packages are built on Debian or Ubuntu");
        Files.createDirectories(PACKAGES);
        Packages.build(Path.of("."), Path.of("target/millrace"), PACKAGES, VERSION);
    }

    @Test
    void archiveNeedsNoJava() throws Exception {
        InstallationScript.run("sh/archive", only("millrace-%s-linux-*.tar.gz"));
    }

    @Test
    @EnabledOnOs(architectures = "amd64")
    void startUpCachesServeAnOlderProcessor() throws Exception {
        InstallationScript.run("sh/older-processor", only("millrace-%s-linux-*.tar.gz"));
    }

    @Test
    void debianPackageKeepsDataAndSettings() throws Exception {
        InstallationScript.run("sh/debian-package", only("millrace_%s_*.deb"));
    }

    @Test
    void containerImageRunsWithoutRoot() throws Exception {
        assertTrue(Files.size(image()) < MAX_IMAGE_BYTES, image() + " has " + Files.size(image()) + " bytes");
        InstallationScript.run("sh/container-image", image());
    }

    @Test
    void theDefaultCommandReplacesKafkasImage() throws Exception {
        InstallationScript.run("python/default_command.py", image());
    }

    @Test
    void theKafkaModulesOfTestcontainersStartTheImage() throws Exception {
        InstallationScript.run("python/testcontainers_modules.py", image());
    }

    @Test
    void theDockerfileGivesTheSameImage() throws Exception {
        InstallationScript.run("sh/dockerfile", image());
    }

    @Test
    void nodesOfTheComposeFileRunWithTheImage() throws Exception {
        InstallationScript.assertYaml();
        InstallationScript.run("python/compose_file.py", image());
    }

    @Test
    void theKubernetesManifestUpgradesTheThirdRelease(@TempDir Path release) throws Exception {
        InstallationScript.assertYaml();
        var build = "git -C .. archive a18a764 | tar x -C \"$0\" && MILLRACE_AOT=off \"$0/bin/millrace\" --version";
        assertTrue(InstallationScript.succeeds("sh", "-c", build, release.toString()), build);
        InstallationScript.run("python/kubernetes_manifest.py", image(), release.resolve("dist/target/millrace"));
    }

    @Test
    void rolloutsOfTheHelmChartNeverStopWrites() throws Exception {
        InstallationScript.run("python/helm_rollouts.py", image());
    }

    @Test
    void optionsOfTheHelmChartWorkTogether() throws Exception {
        InstallationScript.run("python/helm_options.py", image());
    }

    private static Path image() throws IOException {
        return only("millrace-%s-image.tar");
    }

    private static Path only(String pattern) throws IOException {
        try (var files = Files.newDirectoryStream(PACKAGES, pattern.formatted(VERSION))) {
            var found = files.iterator();
            assertTrue(found.hasNext(), "no " + pattern);
            return found.next();
        }
    }
}
