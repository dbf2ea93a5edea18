package io.millrace.broker.telemetry;

import io.millrace.config.ConfigValues;
import io.millrace.config.TelemetrySettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.metrics.Metrics;
import io.millrace.request.RequestContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// GetTelemetrySubscriptions and PushTelemetry, version 0 (KIP-714).
///
/// Clients are asked for cumulative sums, so a lost push or a change of the node loses no count. Nothing is kept
/// about a client that no subscription matches.
public final class TelemetryHandlers {

    private static final Logger LOG = LoggerFactory.getLogger(TelemetryHandlers.class);

    private final Function<ClusterImage, ConfigValues> settings;
    private final Clock clock;
    private final Supplier<Uuid> newIds;
    private final ClientInstances instances = new ClientInstances();
    private final Metrics.Counter stored;
    private final Metrics.Counter truncated;
    private final Metrics.Counter refused;

    /// Shared by the event loops. Each replaces it if it is not that of its image.
    private volatile @Nullable Subscriptions latest;

    /// @param settings those of this node
    /// @param newIds   generates instance ids for clients that have none yet
    public TelemetryHandlers(
            Function<ClusterImage, ConfigValues> settings, Clock clock, Metrics metrics, Supplier<Uuid> newIds) {
        this.settings = settings;
        this.clock = clock;
        this.newIds = newIds;
        stored = pushes(metrics, "stored");
        truncated = pushes(metrics, "truncated");
        refused = pushes(metrics, "refused");
        metrics.clientSamples(() -> instances.samples(nowMs()));
    }

    private static Metrics.Counter pushes(Metrics metrics, String result) {
        return metrics.counter(
                "millrace_client_metrics_pushes_total",
                "Times that clients have sent their metrics; truncated if some or all were beyond a limit.",
                "result",
                result);
    }

    /// Tells a client which metrics to send, and how often.
    public Promise<GetTelemetrySubscriptionsResponseData> subscribe(
            RequestContext context, GetTelemetrySubscriptionsRequestData request) {
        var id = request.clientInstanceId().equals(Uuid.ZERO_UUID) ? newIds.get() : request.clientInstanceId();
        var requested = subscriptions(context.image()).match(context, id);
        var code = instances.subscribe(key(context, id), requested, nowMs());
        var response = new GetTelemetrySubscriptionsResponseData()
                .setErrorCode(context.countError(code).code());
        if (code != Errors.NONE) return Promise.completed(response);
        // librdkafka logs a line when it gets an id, and asks again without an id. Java's client insists on an id.
        boolean needsId = !requested.prefixes().isEmpty() || !isLibrdkafka(context);
        return Promise.completed(response.setClientInstanceId(needsId ? id : request.clientInstanceId())
                .setSubscriptionId(requested.subscriptionId(id))
                .setAcceptedCompressionTypes(List.of(CompressionType.GZIP.id))
                .setPushIntervalMs(requested.intervalMs())
                .setTelemetryMaxBytes(settings.apply(context.image()).get(TelemetrySettings.MAX_BYTES))
                .setDeltaTemporality(false)
                .setRequestedMetrics(requested.prefixes()));
    }

    /// The libraries that are built on it send names of their own.
    private static boolean isLibrdkafka(RequestContext context) {
        var client = context.connectionState().client();
        return client.software().contains("rdkafka")
                || client.software().startsWith("confluent-kafka")
                || client.version().contains("rdkafka");
    }

    /// Takes the metrics of a client.
    public Promise<PushTelemetryResponseData> push(RequestContext context, PushTelemetryRequestData request) {
        var key = key(context, request.clientInstanceId());
        var code = accept(context, request, key);
        if (code != Errors.NONE) refused.add(1);
        if (code == Errors.UNKNOWN_SUBSCRIPTION_ID || code == Errors.UNSUPPORTED_COMPRESSION_TYPE)
            instances.resetSubscription(key);
        return Promise.completed(new PushTelemetryResponseData()
                .setErrorCode(context.countError(code).code()));
    }

    private Errors accept(RequestContext context, PushTelemetryRequestData request, ClientInstances.Key key) {
        if (Uuid.RESERVED.contains(key.instance())) return Errors.INVALID_REQUEST;
        var requested = subscriptions(context.image()).match(context, key.instance());
        if (request.subscriptionId() != requested.subscriptionId(key.instance())) return Errors.UNKNOWN_SUBSCRIPTION_ID;
        var code = instances.admit(key, requested, request.terminating(), nowMs());
        if (code != Errors.NONE) return code;
        if (request.compressionType() != CompressionType.NONE.id
                && request.compressionType() != CompressionType.GZIP.id) return Errors.UNSUPPORTED_COMPRESSION_TYPE;
        var limits = settings.apply(context.image());
        int maxBytes = limits.get(TelemetrySettings.MAX_BYTES);
        if (request.metrics().remaining() > maxBytes) return Errors.TELEMETRY_TOO_LARGE;
        if (!request.metrics().hasRemaining()) return Errors.NONE;
        if (!instances.contains(key)) {
            truncated.add(1);
            return Errors.NONE;
        }
        try (var in = open(request)) {
            var message = in.readNBytes(maxBytes);
            if (in.read() >= 0) return Errors.TELEMETRY_TOO_LARGE;
            var read = OtlpReader.read(message, requested);
            boolean hasRoom = instances.store(key, read.samples(), limits.get(TelemetrySettings.MAX_SERIES));
            (hasRoom && read.isComplete() ? stored : truncated).add(1);
            return Errors.NONE;
        } catch (IOException e) {
            LOG.debug("the metrics of client {} are malformed: {}", key.clientId(), e.getMessage());
            return Errors.INVALID_RECORD;
        }
    }

    private static InputStream open(PushTelemetryRequestData request) throws IOException {
        var bytes = new byte[request.metrics().remaining()];
        request.metrics().duplicate().get(bytes);
        var in = new ByteArrayInputStream(bytes);
        return request.compressionType() == CompressionType.GZIP.id ? new GZIPInputStream(in) : in;
    }

    private Subscriptions subscriptions(ClusterImage image) {
        var known = latest;
        if (known != null && known.imageIndex() == image.index()) return known;
        var current = Subscriptions.of(image, settings.apply(image));
        latest = current;
        return current;
    }

    private static ClientInstances.Key key(RequestContext context, Uuid instance) {
        return new ClientInstances.Key(
                context.principal().getName(), ClientIdentity.shortened(context.clientId()), instance);
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs());
    }
}
