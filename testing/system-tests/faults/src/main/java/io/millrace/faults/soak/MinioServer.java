package io.millrace.faults.soak;

import io.millrace.faults.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A MinIO process on loopback, with one bucket.
final class MinioServer {

    private final Process process;
    private final Path data;
    private final String address;
    private final String secret;

    MinioServer(Path out, int port, String secret) throws IOException {
        this.secret = secret;
        data = out.resolve("data/store");
        address = "127.0.0.1:" + port;
        var builder = new ProcessBuilder("minio", "server", data.toString(), "--quiet", "--address", address);
        builder.environment()
                .putAll(Map.of(
                        "HOME",
                        out.resolve("data").toString(),
                        "MINIO_ROOT_USER",
                        "soak",
                        "MINIO_ROOT_PASSWORD",
                        secret));
        for (var feature : List.of("UPDATE", "BROWSER", "CALLHOME_ENABLE"))
            builder.environment().put("MINIO_" + feature, "off");
        process = builder.redirectErrorStream(true)
                .redirectOutput(out.resolve("store.log").toFile())
                .start();
    }

    void createBucket() throws Exception {
        var curl = "curl -sSf --noproxy * --retry 60 --retry-delay 1 --retry-all-errors -X PUT -u soak:" + secret
                + " --aws-sigv4 aws:amz:us-east-1:s3 -H x-amz-content-sha256:UNSIGNED-PAYLOAD http://" + address
                + "/soak";
        Shell.run(curl.split(" ", -1));
    }

    /// The settings of a node that uses the bucket.
    String settings() {
        return """
            object.store.url=s3://soak/cluster
            object.store.endpoint=http://%s
            object.store.region=us-east-1
            object.store.access.key.id=soak
            object.store.secret.access.key=%s
            """.formatted(address, secret);
    }

    Path bucket() {
        return data.resolve("soak");
    }

    long pid() {
        return process.pid();
    }
}
