package io.millrace.store.s3;

import io.millrace.config.ObjectStoreUrl;
import io.millrace.model.Failure;
import io.millrace.store.BodyStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.hc.client5.http.ConnectTimeoutException;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.HttpStatusCode;

/// Explains why a request has failed, and what to do about it. Thread-safe.
final class S3Failures {

    /// The rights that requests need, as policies name them.
    enum Action {
        PUT("s3:PutObject"),
        /// Without the right to list, Amazon S3 also denies reads of objects that do not exist.
        GET("s3:GetObject and s3:ListBucket"),
        LIST("s3:ListBucket"),
        DELETE("s3:DeleteObject");

        private final String rights;

        Action(String rights) {
            this.rights = rights;
        }
    }

    private static final int MAX_QUOTED_CHARS = 300;
    private static final Pattern KMS_ERROR = Pattern.compile("\\b(KMS\\b|kms:)");
    private static final Set<String> TRANSIENT_CODES =
            Set.of("RequestTimeout", "IncompleteBody", "OperationAborted", "ClientDisconnect");
    private static final String KEY_SETTINGS = "object.store.access.key.id and object.store.secret.access.key";

    /// Variables that choose a source of credentials. If one is set, it matters why that source has failed.
    private static final List<String> SOURCE_VARIABLES = List.of(
            "AWS_PROFILE",
            "AWS_WEB_IDENTITY_TOKEN_FILE",
            "AWS_CONTAINER_CREDENTIALS_FULL_URI",
            "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");

    private final ObjectStoreUrl.Bucket bucket;
    private final S3Settings settings;

    S3Failures(ObjectStoreUrl.Bucket bucket, S3Settings settings) {
        this.bucket = bucket;
        this.settings = settings;
    }

    static Failure noCredentials(SdkException e) {
        boolean hasSource = SOURCE_VARIABLES.stream()
                .anyMatch(name -> !System.getenv().getOrDefault(name, "").isBlank());
        return refused("there are no credentials: set " + KEY_SETTINGS + ", or AWS_ACCESS_KEY_ID and"
                + " AWS_SECRET_ACCESS_KEY, or give the machine a role"
                + (hasSource ? " (" + e.getMessage() + ")" : ""));
    }

    /// The service has responded with an error.
    ///
    /// @param credentials what the request was signed with; the response may quote them
    Failure of(AwsServiceException e, Action action, String key, AwsCredentials credentials) {
        var details = e.awsErrorDetails();
        var code = Objects.requireNonNullElse(details.errorCode(), "");
        var response = quote(
                (e.statusCode() + " " + code + " " + Objects.requireNonNullElse(details.errorMessage(), "")).strip(),
                credentials);
        if (isTransient(e))
            return unavailable(settings.service()
                    + (isThrottled(e) ? " throttles requests (" + response + ")" : " responds " + response));
        return switch (code) {
            case "NoSuchKey" -> new Failure(Failure.Kind.NOT_FOUND, "there is no object " + key);
            case "InvalidObjectState" ->
                refused(("the object %s is archived: restore it to a storage class that can be read at once, and let"
                                + " neither a lifecycle rule nor Intelligent-Tiering archive objects")
                        .formatted(key));
            case "NoSuchBucket" ->
                refused("there is no bucket %s at %s: create it".formatted(bucket.name(), settings.service()));
            case "InvalidAccessKeyId" ->
                refused(settings.service()
                        + " does not know the access key: check object.store.access.key.id or AWS_ACCESS_KEY_ID");
            case "SignatureDoesNotMatch" ->
                refused("the secret does not belong to the access key:"
                        + " check object.store.secret.access.key or AWS_SECRET_ACCESS_KEY");
            case "ExpiredToken", "InvalidToken", "InvalidTokenId", "TokenRefreshRequired" ->
                refused("the session token is expired or wrong: renew the credentials");
            case "RequestTimeTooSkewed" ->
                refused("the clock of this machine is wrong, or that of the store%s: they may differ by 15 minutes"
                        .formatted(header(e, "Date")
                                .map(date -> ", which says " + quote(date, credentials))
                                .orElse("")));
            case "PermanentRedirect",
                    "TemporaryRedirect",
                    "AuthorizationHeaderMalformed",
                    "IllegalLocationConstraintException",
                    "InvalidRegion" -> wrongRegion(e, response, credentials);
            case "BadDigest", "InvalidDigest", "XAmzContentChecksumMismatch" ->
                new Failure(Failure.Kind.INVALID, "the store has received bytes with a wrong checksum");
            default -> ofStatus(e, action, response, credentials);
        };
    }

    /// Whether the same request may succeed if it is repeated.
    static boolean isTransient(AwsServiceException e) {
        return (e.statusCode() >= HttpStatusCode.INTERNAL_SERVER_ERROR && !isKmsUnsupported(e))
                || e.statusCode() == HttpStatusCode.REQUEST_TIMEOUT
                || TRANSIENT_CODES.contains(
                        Objects.requireNonNullElse(e.awsErrorDetails().errorCode(), ""))
                || isThrottled(e)
                || isCutShort(e);
    }

    private static boolean isKmsUnsupported(AwsServiceException e) {
        return e.statusCode() == HttpURLConnection.HTTP_NOT_IMPLEMENTED
                && KMS_ERROR
                        .matcher(String.valueOf(e.awsErrorDetails().errorMessage()))
                        .find();
    }

    private static boolean isThrottled(AwsServiceException e) {
        return e.statusCode() == HttpStatusCode.THROTTLING
                || e.isThrottlingException()
                || String.valueOf(e.awsErrorDetails().errorCode()).contains("Throttling");
    }

    /// The SDK reports an XML document that has not arrived in full as an error without a code.
    private static boolean isCutShort(AwsServiceException e) {
        return e.awsErrorDetails().errorCode() == null
                && header(e, "Content-Type").orElse("").contains("/xml")
                && !header(e, "Content-Length").orElse("").equals("0");
    }

    private Failure ofStatus(AwsServiceException e, Action action, String response, AwsCredentials credentials) {
        int status = e.statusCode();
        if (status == HttpURLConnection.HTTP_PROXY_AUTH)
            return refused(
                    "the proxy needs a valid user and password: set object.store.proxy=http://USER:PASSWORD@HOST:PORT");
        if (KMS_ERROR.matcher(response).find())
            return refused(
                    "the KMS key cannot be used: check object.store.kms.key.id, and allow kms:GenerateDataKey and kms:Decrypt ("
                            + response + ")");
        if (status == HttpStatusCode.FORBIDDEN)
            return refused("access is denied: allow %s on %s (%s)".formatted(action.rights, bucket, response));
        if (status == HttpStatusCode.MOVED_PERMANENTLY) return wrongRegion(e, response, credentials);
        return refused("%s responds %s: check object.store.endpoint and object.store.path.style"
                .formatted(settings.service(), response));
    }

    private Failure wrongRegion(AwsServiceException e, String response, AwsCredentials credentials) {
        var advice = header(e, "x-amz-bucket-region")
                .map(region -> "=" + quote(region, credentials))
                .orElse(" (" + response + ")");
        return refused("the bucket %s is not in region %s: set object.store.region%s"
                .formatted(bucket.name(), settings.region(), advice));
    }

    /// There was no response, or not all of it.
    Failure ofConnection(Exception e, AwsCredentials credentials) {
        Throwable cause = e;
        while (!(cause instanceof IOException) && cause.getCause() != null) cause = cause.getCause();
        var reason = quote(Objects.requireNonNullElse(cause.getMessage(), cause.toString()), credentials);
        return switch (cause) {
            case BodyStream.ChecksumException _ -> new Failure(Failure.Kind.INVALID, reason);
            case UnknownHostException _, ConnectException _, NoRouteToHostException _, ConnectTimeoutException _ ->
                unavailable("%s cannot be reached (%s): check that it runs, and object.store.endpoint"
                        .formatted(settings.service(), reason));
            case SSLHandshakeException _, SSLPeerUnverifiedException _ ->
                unavailable(("TLS with %s has failed (%s): if a private authority has issued its certificate,"
                                + " set object.store.ca.file")
                        .formatted(settings.service(), reason));
            default -> unavailable("a request to %s has failed (%s)".formatted(settings.service(), reason));
        };
    }

    private static Optional<String> header(AwsServiceException e, String name) {
        return e.awsErrorDetails().sdkHttpResponse().firstMatchingHeader(name);
    }

    /// A text of the service as a message may contain it: on one line, short, and without secrets.
    private static String quote(String text, AwsCredentials credentials) {
        var safe = text.replace(credentials.secretAccessKey(), "***").replace(credentials.accessKeyId(), "***");
        if (credentials instanceof AwsSessionCredentials session) safe = safe.replace(session.sessionToken(), "***");
        safe = safe.replaceAll("\\p{Cntrl}+", " ");
        return safe.length() > MAX_QUOTED_CHARS ? safe.substring(0, MAX_QUOTED_CHARS) + "..." : safe;
    }

    private static Failure refused(String message) {
        return new Failure(Failure.Kind.REFUSED, message);
    }

    private static Failure unavailable(String message) {
        return new Failure(Failure.Kind.UNAVAILABLE, message);
    }
}
