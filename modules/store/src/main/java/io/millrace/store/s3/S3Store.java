package io.millrace.store.s3;

import io.millrace.config.ConfigValues;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.config.ObjectStoreUrl;
import io.millrace.model.Failure;
import io.millrace.model.Result;
import io.millrace.store.BlockingStore;
import io.millrace.store.Listing;
import io.millrace.store.ObjectBody;
import io.millrace.store.ObjectStore;
import io.millrace.store.RequestProgress;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;

/// Objects below a prefix of a bucket. Checks the range and the length of each response.
public final class S3Store implements BlockingStore {

    private static final int RANGE_NOT_SATISFIABLE = 416;

    /// A listing fails if the service sends this many pages in a row without an entry.
    private static final int MAX_EMPTY_PAGES = 10_000;

    private final ObjectStoreUrl.Bucket bucket;
    private final AwsCredentialsProvider credentials;
    private final SdkClient sdk;
    private final S3Uploads uploads;
    private final S3Failures failures;

    /// @param values see [ObjectStoreSettings]
    /// @throws RuntimeException if the AWS settings of the environment are invalid
    public S3Store(ObjectStoreUrl.Bucket bucket, ConfigValues values) {
        var settings = S3Settings.of(bucket.name(), values);
        this.bucket = bucket;
        this.credentials = settings.credentials();
        this.sdk = new SdkClient(settings);
        this.uploads = new S3Uploads(bucket, values.get(ObjectStoreSettings.KMS_KEY_ID));
        this.failures = new S3Failures(bucket, settings);
    }

    @Override
    public Result<Boolean> put(String key, ObjectBody body, RequestProgress progress) throws IOException {
        return send(S3Failures.Action.PUT, key, progress, client -> {
            uploads.put(client, key, body, progress);
            return Result.of(true);
        });
    }

    @Override
    public Result<ByteBuffer> get(String key, long positionBytes, ByteBuffer target, RequestProgress progress)
            throws IOException {
        int lengthBytes = target.capacity();
        long endBytes = positionBytes + lengthBytes;
        var request = getRequest(key)
                .range("bytes=" + positionBytes + "-" + (endBytes - 1))
                .build();
        return send(S3Failures.Action.GET, key, progress, client -> {
            try (var body = client.getObject(request)) {
                var range = Objects.requireNonNullElse(body.response().contentRange(), "bytes 0-");
                long length = Objects.requireNonNullElse(body.response().contentLength(), (long) lengthBytes);
                if (!range.startsWith("bytes " + positionBytes + "-") || length > lengthBytes)
                    return discard(
                            body, Result.failed(Failure.Kind.INVALID, "the store has sent another range of " + key));
                if (length < lengthBytes) return discard(body, ObjectStore.endsBefore(key, endBytes));
                return read(body, target, progress);
            } catch (AwsServiceException e) {
                if (e.statusCode() == RANGE_NOT_SATISFIABLE) return ObjectStore.endsBefore(key, endBytes);
                throw e;
            }
        });
    }

    @Override
    public Result<ByteBuffer> getAll(String key, int maxBytes, RequestProgress progress) throws IOException {
        return send(S3Failures.Action.GET, key, progress, client -> {
            try (var body = client.getObject(getRequest(key).build())) {
                Long length = body.response().contentLength();
                if (length != null && length <= maxBytes)
                    return read(body, ByteBuffer.allocate(length.intValue()), progress);
                if (length == null) { // a proxy sends it in chunks
                    var bytes = body.readNBytes(maxBytes);
                    if (body.read() < 0) return Result.of(ByteBuffer.wrap(bytes));
                }
                return discard(body, ObjectStore.largerThan(key, maxBytes));
            }
        });
    }

    private GetObjectRequest.Builder getRequest(String key) {
        return GetObjectRequest.builder().bucket(bucket.name()).key(bucket.prefix() + key);
    }

    /// Closing the body would download the rest of it.
    private static Result<ByteBuffer> discard(ResponseInputStream<?> body, Result<ByteBuffer> failure) {
        body.abort();
        return failure;
    }

    private static Result<ByteBuffer> read(InputStream body, ByteBuffer target, RequestProgress progress)
            throws IOException {
        int lengthBytes = target.capacity();
        for (int position = 0; position < lengthBytes; ) {
            progress.advance();
            int count = body.read(target.array(), target.arrayOffset() + position, lengthBytes - position);
            if (count < 0) throw new EOFException("the response has ended early");
            position += count;
        }
        return Result.of(target);
    }

    @Override
    public Result<Listing> list(String prefix, String after, RequestProgress progress) throws IOException {
        // some tools and services mark a folder by an object whose key ends with a slash
        return list(
                listRequest(prefix, after),
                after,
                progress,
                page -> page.contents().stream()
                        .filter(object -> !object.key().endsWith("/"))
                        .map(object -> new Listing.Entry(object.key(), object.size())));
    }

    @Override
    public Result<Listing> listFolders(String prefix, String after, RequestProgress progress) throws IOException {
        return list(
                listRequest(prefix, after).delimiter("/"),
                after,
                progress,
                page -> page.commonPrefixes().stream().map(folder -> new Listing.Entry(folder.prefix(), 0)));
    }

    private ListObjectsV2Request.Builder listRequest(String prefix, String after) {
        return ListObjectsV2Request.builder()
                .bucket(bucket.name())
                .prefix(bucket.prefix() + prefix)
                .startAfter(after.isEmpty() ? null : bucket.prefix() + after)
                .maxKeys(ObjectStore.MAX_LISTED);
    }

    /// Follows the service's token until a page has entries: a page may be empty although more follow.
    private Result<Listing> list(
            ListObjectsV2Request.Builder request,
            String after,
            RequestProgress progress,
            Function<ListObjectsV2Response, Stream<Listing.Entry>> entriesOf)
            throws IOException {
        return send(S3Failures.Action.LIST, "", progress, client -> {
            for (int i = 0; i < MAX_EMPTY_PAGES; i++) {
                var page = client.listObjectsV2(request.build());
                progress.advance();
                var entries = entriesOf
                        .apply(page)
                        .filter(entry -> entry.key().startsWith(bucket.prefix()))
                        .map(entry -> new Listing.Entry(
                                entry.key().substring(bucket.prefix().length()), entry.sizeBytes()))
                        .filter(entry -> entry.key().compareTo(after) > 0)
                        .sorted(Comparator.comparing(Listing.Entry::key))
                        .toList();
                // the SDK takes any document for an empty listing, such as the page of a proxy
                if (entries.isEmpty() && page.isTruncated() == null && page.name() == null)
                    return Result.failed(
                            Failure.Kind.UNAVAILABLE,
                            "the response is not a listing: check object.store.endpoint and the proxy");
                boolean hasMore = hasMore(page);
                if (!entries.isEmpty() || !hasMore) return Result.of(new Listing(entries, hasMore));
                if (page.nextContinuationToken() == null) break;
                request.continuationToken(page.nextContinuationToken());
            }
            return Result.failed(Failure.Kind.INVALID, "the listing does not end");
        });
    }

    private static boolean hasMore(ListObjectsV2Response page) {
        return Objects.requireNonNullElse(
                page.isTruncated(),
                page.nextContinuationToken() != null
                        || page.contents().size() + page.commonPrefixes().size() >= ObjectStore.MAX_LISTED);
    }

    @Override
    public Result<Boolean> delete(String key, RequestProgress progress) throws IOException {
        var result = send(S3Failures.Action.DELETE, key, progress, client -> {
            client.deleteObject(request -> request.bucket(bucket.name()).key(bucket.prefix() + key));
            return Result.of(true);
        });
        boolean wasAbsent =
                result instanceof Result.Failed<Boolean>(var failure) && failure.kind() == Failure.Kind.NOT_FOUND;
        return wasAbsent ? Result.of(true) : result;
    }

    private <T> Result<T> send(
            S3Failures.Action action, String key, RequestProgress progress, SdkClient.Call<Result<T>> call)
            throws IOException {
        return sdk.run(progress, client -> {
            AwsCredentials current;
            try {
                current = credentials.resolveCredentials();
            } catch (SdkException e) {
                return new Result.Failed<>(S3Failures.noCredentials(e));
            }
            try {
                return call.run(client);
            } catch (AwsServiceException e) {
                return new Result.Failed<>(failures.of(e, action, key, current));
            } catch (SdkException | IOException | UncheckedIOException e) {
                return new Result.Failed<>(failures.ofConnection(e, current));
            }
        });
    }

    @Override
    public void close() {
        sdk.close();
    }
}
