package io.millrace.dist.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.DigestOutputStream;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;

/// A container image as an archive that `docker load`, `podman load` and `skopeo` read. It is written without a
/// container engine: an image is some tar archives, and a few JSON files which name them by their checksums.
///
/// The archive has the layout of the Open Container Initiative, and the `manifest.json` that older versions of Docker
/// look for.
final class ContainerImage {

    /// The user `millrace`. A number, so that Kubernetes can see that it is not root.
    private static final int USER = 10_001;

    private static final String HOME = "opt/millrace";
    private static final String DATA = "var/lib/millrace";

    /// Where Compose files for Kafka mount volumes. A new volume gets the owner of the directory in the image.
    private static final List<String> KAFKA_MOUNT_POINTS = List.of(
            "bitnami",
            "bitnami/kafka",
            "bitnami/kafka/data",
            "tmp/kafka-logs",
            "tmp/kraft-combined-logs",
            "var/lib/kafka",
            "var/lib/kafka/data");

    /// @param file     compressed, named by `digest`
    /// @param digest   the SHA-256 of the file
    /// @param contents the SHA-256 of the uncompressed archive
    private record Layer(Path file, long size, String digest, String contents) {}

    private final Path distribution;
    private final Path scripts;
    private final Path work;
    private final FileTime time;

    /// @param distribution with a Java runtime
    /// @param scripts      the directory with the entry point and the other scripts of the image
    /// @param work         an empty directory for temporary files
    /// @param time         the modification time of all files
    ContainerImage(Path distribution, Path scripts, Path work, FileTime time) {
        this.distribution = distribution;
        this.scripts = scripts;
        this.work = work;
        this.time = time;
    }

    /// Writes `millrace-VERSION-image.tar`.
    Path write(Path directory, String version) throws IOException, InterruptedException {
        // what changes least comes first, so that an upgrade transfers only the last one
        var layers = List.of(layer(system()), layer(runtime()), layer(program()));
        var config = config(version, layers).getBytes(UTF_8);
        var manifest = manifest(config, layers).getBytes(UTF_8);
        var files = new PackageFiles(time);
        for (var layer : layers) files.copy(layer.file(), blob(layer.digest()));
        files.text(blob(Sha256.of(config)), new String(config, UTF_8));
        files.text(blob(Sha256.of(manifest)), new String(manifest, UTF_8));
        files.text("oci-layout", "{\"imageLayoutVersion\":\"1.0.0\"}");
        files.text("index.json", index(version, manifest));
        files.text("manifest.json", dockerManifest(version, config, layers));
        var image = directory.resolve("millrace-%s-image.tar".formatted(version));
        try (var out = new BufferedOutputStream(Files.newOutputStream(image))) {
            files.writeTar(out, "");
        }
        return image;
    }

    /// The C library, a shell, and the user.
    private PackageFiles system() throws IOException, InterruptedException {
        var files = new PackageFiles(time);
        DebianLibraries.addTo(files, work);
        files.text("etc/passwd", """
                root:x:0:0:root:/root:/bin/sh
                millrace:x:%d:%d:Millrace:/%s:/bin/sh
                """.formatted(USER, USER, DATA));
        files.text("etc/group", """
                root:x:0:
                millrace:x:%d:
                """.formatted(USER));
        files.text("etc/nsswitch.conf", "hosts: files dns\n");
        files.directory("tmp", 01777, 0);
        files.sharedDirectory(DATA, 0770, USER);
        for (var path : KAFKA_MOUNT_POINTS) files.sharedDirectory(path, 0775, USER);
        return files;
    }

    private PackageFiles runtime() throws IOException {
        var files = new PackageFiles(time);
        files.copy(distribution.resolve("runtime"), HOME + "/runtime");
        return files;
    }

    private PackageFiles program() throws IOException {
        var files = new PackageFiles(time);
        for (var name : List.of("CHANGELOG.md", "LICENSE", "NOTICE", "aot", "bin", "docs", "lib"))
            files.copy(distribution.resolve(name), HOME + "/" + name);
        // the engine checks each layer, so the launcher need not read the caches in each new container
        try (var caches = Files.newDirectoryStream(distribution.resolve("aot"), "*.aot")) {
            for (var cache : caches)
                files.text(HOME + "/aot/" + cache.getFileName() + ".size", Files.size(cache) + "\n");
        }
        files.link("usr/bin/millrace", "/" + HOME + "/bin/millrace");
        for (var name : List.of("docker-entrypoint.sh", "nc"))
            files.program("usr/bin/" + name, Files.readString(scripts.resolve(name)));
        addKafkaScripts(files);
        return files;
    }

    /// The scripts of Apache's and Confluent's images that Testcontainers calls. A node needs no preparation.
    private void addKafkaScripts(PackageFiles files) throws IOException {
        var run = Files.readString(scripts.resolve("run"));
        for (var directory : List.of("etc/kafka/docker/", "etc/confluent/docker/")) {
            for (var name : List.of("run", "launch")) files.program(directory + name, run);
            for (var name : List.of("bash-config", "configure", "ensure"))
                files.program(directory + name, "#!/bin/sh\n");
        }
        files.directory("usr/sbin", 0755, 0); // the module for Go puts its script there
    }

    private Layer layer(PackageFiles files) throws IOException {
        var file = Files.createTempFile(work, "layer", ".tar.gz");
        var compressed = Sha256.newDigest();
        var contents = Sha256.newDigest();
        try (var out = new DigestOutputStream(new BufferedOutputStream(Files.newOutputStream(file)), compressed);
                var gzip = new GZIPOutputStream(out);
                var tar = new DigestOutputStream(gzip, contents)) {
            files.writeTar(tar, "");
        }
        return new Layer(file, Files.size(file), Sha256.finish(compressed), Sha256.finish(contents));
    }

    private String config(String version, List<Layer> layers) throws IOException {
        return """
                {
                  "created": "%s",
                  "architecture": "%s",
                  "os": "linux",
                  "config": {
                    "User": "%d:%d",
                    "Env": ["PATH=/usr/bin:/bin", "LANG=C.UTF-8"%s],
                    "Entrypoint": ["/usr/bin/docker-entrypoint.sh"],
                    "Cmd": ["start", "--container"],
                    "WorkingDir": "/%s",
                    "Volumes": {"/%s": {}},
                    "ExposedPorts": {"9092/tcp": {}, "9093/tcp": {}, "9644/tcp": {}},
                    "StopSignal": "SIGTERM",
                    "Healthcheck": {
                      "Test": ["CMD", "wget", "-q", "-O", "/dev/null", "http://127.0.0.1:9644/health/live"],
                      "Interval": 10000000000,
                      "Timeout": 5000000000,
                      "StartPeriod": 60000000000,
                      "Retries": 3
                    },
                    "Labels": {
                      "org.opencontainers.image.title": "Millrace",
                      "org.opencontainers.image.version": "%s",
                      "org.opencontainers.image.licenses": "Apache-2.0"
                    }
                  },
                  "rootfs": {"type": "layers", "diff_ids": [%s]}
                }
                """.formatted(
                        Instant.ofEpochSecond(time.toMillis() / 1_000),
                        Architecture.current().imageName(),
                        USER,
                        USER,
                        // a container would create the caches in its volume, within the memory limit of the node
                        BundledDistribution.hasStartupCaches(distribution) ? "" : ", \"MILLRACE_AOT=off\"",
                        DATA,
                        DATA,
                        version,
                        layers.stream()
                                .map(layer -> "\"sha256:" + layer.contents() + "\"")
                                .collect(Collectors.joining(", ")));
    }

    private static String manifest(byte[] config, List<Layer> layers) {
        return """
                {
                  "schemaVersion": 2,
                  "mediaType": "application/vnd.oci.image.manifest.v1+json",
                  "config": %s,
                  "layers": [%s]
                }
                """.formatted(
                        descriptor("application/vnd.oci.image.config.v1+json", Sha256.of(config), config.length),
                        layers.stream()
                                .map(layer -> descriptor(
                                        "application/vnd.oci.image.layer.v1.tar+gzip", layer.digest(), layer.size()))
                                .collect(Collectors.joining(", ")));
    }

    private static String descriptor(String mediaType, String digest, long size) {
        return "{\"mediaType\": \"%s\", \"digest\": \"sha256:%s\", \"size\": %d}".formatted(mediaType, digest, size);
    }

    private static String index(String version, byte[] manifest) {
        return """
                {
                  "schemaVersion": 2,
                  "manifests": [{
                    "mediaType": "application/vnd.oci.image.manifest.v1+json",
                    "digest": "sha256:%s",
                    "size": %d,
                    "annotations": {
                      "io.containerd.image.name": "docker.io/library/millrace:%s",
                      "org.opencontainers.image.ref.name": "%s"
                    }
                  }]
                }
                """.formatted(Sha256.of(manifest), manifest.length, version, version);
    }

    private static String dockerManifest(String version, byte[] config, List<Layer> layers) {
        return """
                [{"Config": "%s", "RepoTags": ["millrace:%s"], "Layers": [%s]}]
                """.formatted(
                blob(Sha256.of(config)),
                version,
                layers.stream().map(layer -> "\"" + blob(layer.digest()) + "\"").collect(Collectors.joining(", ")));
    }

    private static String blob(String digest) {
        return "blobs/sha256/" + digest;
    }
}
