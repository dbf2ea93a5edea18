package io.millrace.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The settings of a node's object store. They do not change while it runs.
public final class ObjectStoreSettings {

    /// A regular expression for the address of an HTTP server, with an optional path.
    static final String HTTP_URL = "https?://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:.]+])(:[0-9]{1,5})?(/[\\w./-]*)?";

    private static final long MIB = 1L << 20;
    private static final Duration MAX_TIME = Duration.ofDays(365);

    public static final ConfigKey<String> URL = ConfigKey.ofString("object.store.url", "")
            .allow(
                    text -> text.isEmpty() || ObjectStoreUrl.parse(text).isPresent(),
                    "s3://BUCKET/PREFIX, azure://ACCOUNT/CONTAINER/PREFIX or file:///PATH, without credentials")
            .doc("Where topics keep their older records, and the cluster its backups (--object-store): a bucket of S3"
                    + " or a compatible service, a container of Azure Blob Storage, or a folder that exists."
                    + " It must be the same store on all nodes.");

    public static final ConfigKey<String> ENDPOINT = ConfigKey.ofString("object.store.endpoint", "")
            .allow(
                    text -> text.isEmpty() || text.matches(HTTP_URL),
                    "http://HOST:PORT or https://HOST:PORT, without credentials")
            .doc("The address of a service that is compatible with S3. If it is not set: AWS_ENDPOINT_URL_S3,"
                    + " AWS_ENDPOINT_URL, the AWS profile, or else Amazon S3. For Azure: the blob endpoint of the"
                    + " account, by default https://ACCOUNT.blob.core.windows.net.");

    public static final ConfigKey<String> REGION = ConfigKey.ofString("object.store.region", "")
            .allow(text -> text.matches("[\\w-]*"), "the name of a region, such as eu-west-1")
            .doc("The region of the bucket. If it is not set: AWS_REGION, the AWS profile, the region of the EC2"
                    + " instance, or else us-east-1.");

    public static final ConfigKey<Optional<Boolean>> PATH_STYLE = ConfigKey.ofBoolean("object.store.path.style", true)
            .doc("Whether requests name the bucket in the path instead of the host name. If it is not set: true with"
                    + " an endpoint, false for Amazon S3.")
            .optional();

    public static final ConfigKey<String> ACCESS_KEY_ID = ConfigKey.ofPassword("object.store.access.key.id")
            .doc("The access key for the bucket. If it is not set: AWS_ACCESS_KEY_ID, a web identity token, the AWS"
                    + " profile, or the role of the container or instance.");

    public static final ConfigKey<String> SECRET_ACCESS_KEY =
            ConfigKey.ofPassword("object.store.secret.access.key").doc("The secret of object.store.access.key.id.");

    public static final ConfigKey<String> AZURE_ACCOUNT_KEY = ConfigKey.ofPassword("object.store.azure.account.key")
            .doc("A key of the Azure storage account. If no setting has credentials: AZURE_STORAGE_KEY.");

    public static final ConfigKey<String> AZURE_SAS_TOKEN = ConfigKey.ofPassword("object.store.azure.sas.token")
            .doc("A shared access signature that allows read, write, delete and list in the Azure container. If no"
                    + " setting has credentials: AZURE_STORAGE_SAS_TOKEN.");

    public static final ConfigKey<Boolean> AZURE_WORKLOAD_IDENTITY = ConfigKey.ofBoolean(
                    "object.store.azure.workload.identity", false)
            .doc("Whether the node logs in to Azure with the workload identity of its pod: AZURE_CLIENT_ID,"
                    + " AZURE_TENANT_ID, AZURE_FEDERATED_TOKEN_FILE and AZURE_AUTHORITY_HOST.");

    public static final ConfigKey<String> PROXY = ConfigKey.ofPassword("object.store.proxy")
            .doc("The HTTP proxy for the store, as http://USER:PASSWORD@HOST:PORT with optional credentials, or none."
                    + " If it is not set: HTTPS_PROXY or HTTP_PROXY, by the scheme of the endpoint, and NO_PROXY.");

    public static final ConfigKey<String> CA_FILE = ConfigKey.ofString("object.store.ca.file", "")
            .doc(
                    "A PEM file with the certificate authorities to trust for the store. If it is not set: those of Java.");

    public static final ConfigKey<String> KMS_KEY_ID = ConfigKey.ofString("object.store.kms.key.id", "")
            .allow(text -> text.matches("[!-~]*"), "the id, ARN or alias of a key")
            .doc("The KMS key with which the store encrypts new objects (SSE-KMS). If it is not set: the default"
                    + " encryption of the bucket.");

    public static final ConfigKey<Boolean> READ_ONLY = ConfigKey.ofBoolean("object.store.read.only", false)
            .doc("Whether the store belongs to another cluster, so that this node writes and deletes nothing there.");

    public static final ConfigKey<Duration> MAX_LOSS = ConfigKey.ofMillis(
                    "object.store.max.loss.ms", Duration.ofMinutes(5))
            .allow(
                    v -> v.toMillis() >= 1_000 && v.compareTo(MAX_TIME) <= 0,
                    "between 1000 and 31536000000 (a year) milliseconds")
            .doc("How much of the newest records and metadata the loss of all nodes may cost, while the store works."
                    + " A shorter time takes more requests.");

    public static final ConfigKey<Long> CACHE_BYTES = ConfigKey.ofBytes("object.store.cache.bytes", 512 * MIB)
            .allow(v -> v >= 16 * MIB, "16777216 (16 MiB) or more bytes")
            .doc("The disk space for records that were downloaded from the store.");

    public static final ConfigKey<Duration> DELETE_DELAY = ConfigKey.ofMillis(
                    "object.store.delete.delay.ms", Duration.ofMinutes(10))
            .allow(
                    v -> !v.isNegative() && v.compareTo(MAX_TIME) <= 0,
                    "between 0 and 31536000000 (a year) milliseconds")
            .doc("How long an object stays in the store after its records were deleted or compacted, for readers that"
                    + " still use it.");

    public static final ConfigKey<Duration> BACKUP_RETENTION = ConfigKey.ofMillis(
                    "object.store.backup.retention.ms", Duration.ofDays(1))
            .allow(
                    v -> !v.isNegative() && v.compareTo(MAX_TIME) <= 0,
                    "between 0 and 31536000000 (a year) milliseconds")
            .doc("How far back a restore can go: deleted records and topics stay in the store for this much longer."
                    + " With 0, records are deleted without being uploaded first. It must be the same on all nodes.");
    public static final ConfigKey<Boolean> KEEP_PARTITIONS = ConfigKey.ofBoolean(
                    "auto.create.topics.keep.partitions", true)
            .doc(
                    "With an object store: a topic that a client creates by using it, within an hour after its deletion, gets"
                            + " as many partitions as it had instead of num.partitions.");
    public static final ConfigKey<Long> UPLOAD_RATE = rate("remote.log.manager.copy.max.bytes.per.second")
            .doc("The maximum number of bytes per second that a node uploads to the store.");

    public static final ConfigKey<Long> DOWNLOAD_RATE = rate("remote.log.manager.fetch.max.bytes.per.second")
            .doc("The maximum number of bytes per second that a node downloads from the store.");

    public static final List<ConfigKey<?>> ALL = List.of(
            URL,
            ENDPOINT,
            REGION,
            PATH_STYLE,
            ACCESS_KEY_ID,
            SECRET_ACCESS_KEY,
            AZURE_ACCOUNT_KEY,
            AZURE_SAS_TOKEN,
            AZURE_WORKLOAD_IDENTITY,
            PROXY,
            CA_FILE,
            KMS_KEY_ID,
            READ_ONLY,
            MAX_LOSS,
            CACHE_BYTES,
            DELETE_DELAY,
            BACKUP_RETENTION,
            KEEP_PARTITIONS,
            UPLOAD_RATE,
            DOWNLOAD_RATE);

    private ObjectStoreSettings() {}

    /// The store of a node with these settings; empty if it has none.
    public static Optional<ObjectStoreUrl> url(ConfigValues values) {
        return ObjectStoreUrl.parse(values.get(URL));
    }

    private static ConfigKey<Long> rate(String name) {
        return ConfigKey.ofBytes(name, Long.MAX_VALUE).allow(v -> v >= 1, "1 or more bytes");
    }
}
