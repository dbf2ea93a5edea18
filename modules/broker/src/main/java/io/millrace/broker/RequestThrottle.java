package io.millrace.broker;

import io.millrace.metadata.quota.QuotaType;
import io.millrace.model.Clock;
import io.millrace.model.metrics.ClientState;
import io.millrace.model.metrics.Metrics;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.request.quota.QuotaUsage;
import io.millrace.request.quota.RequestQuotas;
import io.millrace.wire.ThrottleTime;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.jspecify.annotations.Nullable;

/// Applies quotas to the requests of clients, as Kafka does (KIP-219): a response says for how long a client that
/// is above its quota has to pause, and is sent at once. Requests that the connection receives meanwhile wait.
///
/// Requests of other nodes have no quotas, and neither have logins. Without quotas in the cluster, this costs a
/// request one comparison.
final class RequestThrottle {

    private static final long NS_PER_MS = 1_000_000;

    /// One second of a thread is 100 percent.
    private static final double NS_PER_PERCENT = 1e7;

    /// The longest pause after a request of a share session. Clients drop acknowledgements that they cannot send
    /// for a few seconds. The quota holds nevertheless, since a member gets no records while it is above it.
    private static final long MAX_SHARE_PAUSE_NS = 1_000 * NS_PER_MS;

    private final Clock clock;
    private final QuotaUsage usage;
    private final Map<QuotaType, Metrics.Counter> throttled = new EnumMap<>(QuotaType.class);

    RequestThrottle(Clock clock, Metrics metrics) {
        this.clock = clock;
        this.usage = new QuotaUsage(clock.monotonicNs());
        ClientState.QUOTA_ENTITIES.exportUsage(metrics, usage::usedPercent);
        metrics.memory().track(usage::usedBytes);
        for (var type : QuotaType.values()) {
            if (type.isForIp()) continue;
            throttled.put(
                    type,
                    metrics.counter(
                            "millrace_throttled_requests_total",
                            "Requests after which the client had to pause, because it was above its quota.",
                            "quota",
                            type.label()));
        }
    }

    /// A request was received. A producer's bytes count from here on, so that requests that it has sent without
    /// waiting for responses have to wait too.
    void onReceived(RequestContext context, ApiKeys api, int requestBytes) {
        var all = context.image().accessControl().quotas();
        if (all.isEmpty() || ConnectionState.isNode(context.connection())) return;
        var state = context.connectionState();
        if (state.awaitsLogin()) return;
        var applied = state.quotas(all, state.principal().getName(), context.clientId());
        if (applied.isEmpty()) return;
        var quotas = new RequestQuotas(applied, usage, clock);
        context.setQuotas(quotas);
        if (api != ApiKeys.PRODUCE) return;
        quotas.use(QuotaType.PRODUCER_BYTE_RATE, requestBytes);
        pause(context, quotas.pauseNs());
    }

    /// The handler of a request has returned, with or without a response.
    void onHandled(RequestContext context, long startNs) {
        var quotas = context.quotas();
        if (quotas != null) quotas.use(QuotaType.REQUEST_PERCENTAGE, (clock.monotonicNs() - startNs) / NS_PER_PERCENT);
    }

    /// Adds the pause to a response that is about to be sent.
    void onResponse(RequestContext context, ApiMessage response) {
        var quotas = context.quotas();
        if (quotas == null) return;
        if (response instanceof FetchResponseData fetched)
            quotas.use(QuotaType.CONSUMER_BYTE_RATE, recordBytes(fetched));
        if (response instanceof ShareFetchResponseData fetched)
            quotas.use(QuotaType.CONSUMER_BYTE_RATE, recordBytes(fetched));
        long pauseNs = quotas.pauseNs();
        if (pauseNs == 0) return;
        if (response instanceof ShareFetchResponseData || response instanceof ShareAcknowledgeResponseData)
            pauseNs = Math.min(pauseNs, MAX_SHARE_PAUSE_NS);
        pause(context, pauseNs);
        ThrottleTime.set(response, (int) Math.ceilDiv(pauseNs, NS_PER_MS));
        countThrottled(quotas.exceeded());
    }

    private void countThrottled(@Nullable QuotaType exceeded) {
        var counter = exceeded == null ? null : throttled.get(exceeded);
        if (counter != null) counter.add(1);
    }

    private static void pause(RequestContext context, long pauseNs) {
        if (pauseNs <= 0) return;
        context.connection().pauseRequests(pauseNs);
        context.connectionState().onPaused(pauseNs);
    }

    private static double recordBytes(FetchResponseData response) {
        double bytes = 0;
        for (var topic : response.responses())
            for (var partition : topic.partitions()) bytes += sizeBytes(partition.records());
        return bytes;
    }

    private static double recordBytes(ShareFetchResponseData response) {
        double bytes = 0;
        for (var topic : response.responses())
            for (var partition : topic.partitions()) bytes += sizeBytes(partition.records());
        return bytes;
    }

    private static int sizeBytes(@Nullable BaseRecords records) {
        return records == null ? 0 : records.sizeInBytes();
    }
}
