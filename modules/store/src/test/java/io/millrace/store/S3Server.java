package io.millrace.store;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpConfigurationOption;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.utils.AttributeMap;

/// An S3 server in a process of its own on the loopback address, with the bucket [#BUCKET]. It can be killed, and
/// started again with its objects and its port.
public final class S3Server implements AutoCloseable {

    /// The quick tier has only S3Proxy. A missing program fails the test.
    public enum Kind {
        S3PROXY,
        MINIO,
        SEAWEEDFS
    }

    public static final String BUCKET = "records";
    public static final String ACCESS_KEY_ID = "key-of-the-tests";
    public static final String SECRET = "secret-of-the-tests";

    /// Only MinIO has it.
    static final String KMS_KEY = "kms-key-of-the-tests";

    /// For nodes: the AWS SDK finds no credentials, settings or instance of the machine that runs the tests.
    public static final Map<String, String> ENVIRONMENT = Map.of(
            "AWS_EC2_METADATA_DISABLED", "true",
            "AWS_CONFIG_FILE", "/dev/null",
            "AWS_SHARED_CREDENTIALS_FILE", "/dev/null",
            "AWS_PROFILE", "default",
            "AWS_ACCESS_KEY_ID", "",
            "AWS_SECRET_ACCESS_KEY", "",
            "AWS_WEB_IDENTITY_TOKEN_FILE", "",
            "AWS_CONTAINER_CREDENTIALS_FULL_URI", "",
            "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "");

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_INTERVAL_NS = Duration.ofMillis(100).toNanos();

    /// SeaweedFS takes four ports, and each of them plus 10000. All are below the ephemeral ports and those of
    /// nodes.
    private static final List<Integer> PORT_DISTANCES = List.of(0, 1, 2, 3, 10_000, 10_001, 10_002, 10_003);

    private static final int FIRST_PORT = 3_000;
    private static final int END_PORT = 9_000;

    static {
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.configFile", "/dev/null");
        System.setProperty("aws.sharedCredentialsFile", "/dev/null");
    }

    private final Kind kind;
    private final Path directory;
    private final int port = freePort();
    private final Thread exitHook = new Thread(this::kill9);

    /// Volatile for `exitHook`.
    private volatile @Nullable Process process;

    /// A server that does not run yet.
    ///
    /// @param directory an empty directory for its files; the caller deletes it
    public S3Server(Kind kind, Path directory) {
        this.kind = kind;
        this.directory = directory;
        Runtime.getRuntime().addShutdownHook(exitHook);
    }

    /// Starts the process, and waits until it stores objects.
    public S3Server start() {
        var log = directory.resolve("server.log");
        try {
            var builder = new ProcessBuilder(command(Files.createDirectories(directory.resolve("objects"))))
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            builder.environment().putAll(ENVIRONMENT);
            builder.environment()
                    .putAll(Map.of(
                            "HOME",
                            directory.toString(),
                            "AWS_ACCESS_KEY_ID",
                            ACCESS_KEY_ID,
                            "AWS_SECRET_ACCESS_KEY",
                            SECRET,
                            "MINIO_ROOT_USER",
                            ACCESS_KEY_ID,
                            "MINIO_ROOT_PASSWORD",
                            SECRET,
                            "MINIO_REGION",
                            "us-east-1",
                            "MINIO_KMS_SECRET_KEY",
                            KMS_KEY + ":" + Base64.getEncoder().encodeToString(new byte[32]),
                            "MINIO_UPDATE",
                            "off",
                            "MINIO_BROWSER",
                            "off",
                            "MINIO_CALLHOME_ENABLE",
                            "off"));
            var started = builder.start();
            process = started;
            awaitBucket(started, log);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> command(Path objects) throws IOException {
        return switch (kind) {
            case S3PROXY ->
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        s3proxyJar(),
                        "org.gaul.s3proxy.Main",
                        "--properties",
                        Files.write(
                                        directory.resolve("s3proxy.conf"),
                                        List.of(
                                                "s3proxy.endpoint=" + endpoint(),
                                                "s3proxy.authorization=aws-v4",
                                                "s3proxy.identity=" + ACCESS_KEY_ID,
                                                "s3proxy.credential=" + SECRET,
                                                "s3proxy.metrics.enabled=false",
                                                "jclouds.provider=filesystem",
                                                "jclouds.filesystem.basedir=" + objects))
                                .toString());
            case MINIO ->
                List.of(
                        program("minio", "minio-server"),
                        "server",
                        objects.toString(),
                        "--quiet",
                        "--address",
                        "127.0.0.1:" + port);
            case SEAWEEDFS ->
                List.of(
                        program("weed", "seaweedfs"),
                        "server",
                        "-dir=" + objects,
                        "-ip=127.0.0.1",
                        "-ip.bind=127.0.0.1",
                        "-master.telemetry=false",
                        "-master.port=" + (port + 1),
                        "-volume.port=" + (port + 2),
                        "-filer.port=" + (port + 3),
                        "-s3",
                        "-s3.port=" + port,
                        "-s3.port.iceberg=0",
                        "-volume.max=100",
                        "-master.volumeSizeLimitMB=1024",
                        "-volume.preStopSeconds=0");
        };
    }

    private static String s3proxyJar() {
        var jar = Path.of("../../modules/store/target/s3proxy.jar")
                .toAbsolutePath()
                .normalize();
        if (!Files.exists(jar))
            throw new AssertionError(jar + " does not exist: run mvn -pl :store dependency:copy@s3proxy");
        return jar.toString();
    }

    private static String program(String name, String condaPackage) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> Path.of(folder).resolve(name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() ->
                        new AssertionError(name + " is not on the PATH: install " + condaPackage + " from conda-forge"))
                .toString();
    }

    private void awaitBucket(Process started, Path log) throws IOException {
        long deadlineNs = System.nanoTime() + START_TIMEOUT.toNanos();
        try (var client = client()) {
            while (true) {
                try {
                    if (client.listBuckets().buckets().isEmpty())
                        client.createBucket(request -> request.bucket(BUCKET));
                    client.putObject(
                            request -> request.bucket(BUCKET).key("ready"), RequestBody.fromBytes(new byte[10_000]));
                    return;
                } catch (SdkException e) {
                    if (!started.isAlive() || System.nanoTime() - deadlineNs > 0)
                        throw new AssertionError(kind + " has not started:\n" + Files.readString(log), e);
                    LockSupport.parkNanos(POLL_INTERVAL_NS);
                }
            }
        }
    }

    /// For the requests that nodes never send.
    S3Client client() {
        return S3Client.builder()
                .httpClient(Apache5HttpClient.builder()
                        .proxyConfiguration(ProxyConfiguration.builder()
                                .useEnvironmentVariableValues(false)
                                .build())
                        .buildWithDefaults(AttributeMap.builder()
                                .put(SdkHttpConfigurationOption.TRUST_ALL_CERTIFICATES, hasTls())
                                .build()))
                .endpointOverride(URI.create(endpoint()))
                .region(Region.US_EAST_1)
                .forcePathStyle(true)
                .credentialsProvider(() -> AwsBasicCredentials.create(ACCESS_KEY_ID, SECRET))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .overrideConfiguration(override -> override.retryStrategy(AwsRetryStrategy.doNotRetry()))
                .build();
    }

    /// MinIO uses TLS if this folder has `public.crt` and `private.key`.
    Path certificates() {
        return directory.resolve(".minio/certs");
    }

    private boolean hasTls() {
        return Files.exists(certificates().resolve("public.crt"));
    }

    public String endpoint() {
        return (hasTls() ? "https" : "http") + "://127.0.0.1:" + port;
    }

    /// For `--object-store`. The prefix must not be `ready`.
    public static String url(String prefix) {
        return "s3://" + BUCKET + "/" + prefix;
    }

    /// What a node needs to use this server, besides the URL.
    public Map<String, String> settings() {
        return settingsFor(endpoint());
    }

    /// The same for a proxy or a mock at `endpoint`.
    public static Map<String, String> settingsFor(String endpoint) {
        return new TreeMap<>(Map.of(
                "object.store.endpoint",
                endpoint,
                "object.store.region",
                "us-east-1",
                "object.store.access.key.id",
                ACCESS_KEY_ID,
                "object.store.secret.access.key",
                SECRET));
    }

    /// A client for the objects below `prefix`.
    public StoreCalls open(String prefix) {
        return StoreCalls.open(url(prefix), settings(), ObjectStoreContract.STALL_LIMIT);
    }

    /// Sends SIGKILL, and waits for the end of the process.
    public void kill9() {
        var running = process;
        if (running != null) running.destroyForcibly().onExit().join();
    }

    @Override
    public void close() {
        kill9();
        Runtime.getRuntime().removeShutdownHook(exitHook);
    }

    private static int freePort() {
        return ThreadLocalRandom.current()
                .ints(1_000, FIRST_PORT, END_PORT)
                .filter(first -> PORT_DISTANCES.stream().allMatch(distance -> isFree(first + distance)))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
