package io.millrace.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import io.millrace.model.metrics.MemoryAccount;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import java.security.MessageDigest;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `GET /metrics`: all metrics, in Prometheus' text format, or in OpenMetrics' if the request accepts that.
final class MetricsPage implements HttpResource {

    /// The snapshot of a series. Its text is sent while it is written.
    private static final int SERIES_BYTES = 200;

    private final PrometheusMetrics metrics;
    private final String token;
    private @Nullable ExpositionFormats formats;

    /// Of the last scrape. Shared by the threads of the requests.
    private volatile long series;

    /// @param token the bearer token that a request needs; empty if it needs none
    MetricsPage(PrometheusMetrics metrics, String token) {
        this.metrics = metrics;
        this.token = token;
    }

    @Override
    public Response respond(Headers request) {
        if (!token.isEmpty() && !hasToken(request))
            return Response.error(401, "send the value of monitoring.token as a bearer token");
        var writer = writer(request.getFirst("Accept"));
        var snapshots = metrics.scrape();
        series = snapshots.stream()
                .mapToLong(each -> each.getDataPoints().size())
                .sum();
        return new Response(200, writer.getContentType(), Response.UNKNOWN_LENGTH, out -> writer.write(out, snapshots));
    }

    MemoryAccount account() {
        return metrics.memory();
    }

    /// What the next response keeps until its client has read it. It is never too much for the account.
    long expectedBytes() {
        return Math.min(SERIES_BYTES * series, account().maxReservationBytes() / 2);
    }

    /// The time of the comparison depends only on the length of what the client has sent.
    private boolean hasToken(Headers request) {
        var words = Objects.requireNonNullElse(request.getFirst("Authorization"), "")
                .split(" +", 2);
        return words.length == 2
                && words[0].equalsIgnoreCase("Bearer")
                && MessageDigest.isEqual(words[1].getBytes(UTF_8), token.getBytes(UTF_8));
    }

    /// The library's own selection could also return Protobuf, whose classes are not on the class path.
    private ExpositionFormatWriter writer(@Nullable String accept) {
        var openMetrics = formats().getOpenMetricsTextFormatWriter();
        return accept != null && openMetrics.accepts(accept)
                ? openMetrics
                : formats().getPrometheusTextFormatWriter();
    }

    /// Created at the first request, so that nodes start faster.
    private synchronized ExpositionFormats formats() {
        if (formats == null) formats = ExpositionFormats.init();
        return formats;
    }
}
