package io.millrace.store.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.config.ObjectStoreUrl;
import io.millrace.model.Digests;
import io.millrace.store.BodyStream;
import io.millrace.store.ObjectBody;
import io.millrace.store.RequestProgress;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/// Stores objects with a checksum that the service verifies. Thread-safe.
///
/// Every service verifies `Content-MD5`, but computing it takes 1.4 s per GB. The CRC-32C is known already, but
/// some services refuse its header, and some ignore it. So before the first large upload, a probe finds that out.
final class S3Uploads {

    private static final Logger LOG = LoggerFactory.getLogger(S3Uploads.class);

    /// For smaller bodies, MD5 costs less than the request.
    private static final int MAX_SMALL_BYTES = 1 << 20;

    private static final String PROBE_KEY = "checks/checksum";

    private final ObjectStoreUrl.Bucket bucket;
    private final String kmsKeyId;

    /// Null until a probe has had a result. Shared by the threads of uploads; several may probe at once.
    private volatile @Nullable Boolean isCrcVerified;

    /// @param kmsKeyId empty for the default encryption of the bucket
    S3Uploads(ObjectStoreUrl.Bucket bucket, String kmsKeyId) {
        this.bucket = bucket;
        this.kmsKeyId = kmsKeyId;
    }

    void put(S3Client client, String key, ObjectBody body, RequestProgress progress) throws IOException {
        var request = request(key);
        if (body.sizeBytes() > MAX_SMALL_BYTES && isCrcVerified(client)) request.checksumCRC32C(base64(body.crc32c()));
        else request.contentMD5(md5(body, progress));
        client.putObject(
                request.build(),
                RequestBody.fromContentProvider(
                        () -> new BodyStream(body, progress), body.sizeBytes(), "application/octet-stream"));
    }

    private PutObjectRequest.Builder request(String key) {
        var request = PutObjectRequest.builder().bucket(bucket.name()).key(bucket.prefix() + key);
        return kmsKeyId.isEmpty()
                ? request
                : request.serverSideEncryption(ServerSideEncryption.AWS_KMS).ssekmsKeyId(kmsKeyId);
    }

    private boolean isCrcVerified(S3Client client) {
        var known = isCrcVerified;
        if (known != null) return known;
        var bytes = "Millrace checks whether the store verifies checksums.\n".getBytes(UTF_8);
        int crc = ObjectBody.of(bytes).crc32c();
        boolean isVerified = !accepts(client, bytes, crc + 1) && accepts(client, bytes, crc);
        isCrcVerified = isVerified;
        LOG.debug("{} verifies uploads by {}", bucket, isVerified ? "CRC-32C" : "MD5");
        client.deleteObject(delete -> delete.bucket(bucket.name()).key(bucket.prefix() + PROBE_KEY));
        return isVerified;
    }

    private boolean accepts(S3Client client, byte[] bytes, int crc) {
        try {
            client.putObject(request(PROBE_KEY).checksumCRC32C(base64(crc)).build(), RequestBody.fromBytes(bytes));
            return true;
        } catch (AwsServiceException e) {
            if (e.statusCode() == HttpURLConnection.HTTP_BAD_REQUEST
                    || e.statusCode() == HttpURLConnection.HTTP_NOT_IMPLEMENTED) return false;
            throw e;
        }
    }

    private static String base64(int crc) {
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(Integer.BYTES).putInt(crc).array());
    }

    private static String md5(ObjectBody body, RequestProgress progress) throws IOException {
        var digest = Digests.md5();
        new BodyStream(body, progress).transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        return Base64.getEncoder().encodeToString(digest.digest());
    }
}
