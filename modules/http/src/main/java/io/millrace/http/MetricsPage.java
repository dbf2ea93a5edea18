package io.millrace.http;

import com.sun.net.httpserver.Headers;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import org.jspecify.annotations.Nullable;

/// `GET /metrics`: all metrics, in Prometheus' text format, or in OpenMetrics' if the request accepts that.
final class MetricsPage implements HttpResource {

    private final PrometheusMetrics metrics;
    private @Nullable ExpositionFormats formats;

    MetricsPage(PrometheusMetrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public Response respond(Headers request) {
        var writer = writer(request.getFirst("Accept"));
        var snapshots = metrics.scrape();
        return new Response(200, writer.getContentType(), Response.UNKNOWN_LENGTH, out -> writer.write(out, snapshots));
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
