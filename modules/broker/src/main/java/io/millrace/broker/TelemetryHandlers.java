package io.millrace.broker;

import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.Errors;

/// GetTelemetrySubscriptions and PushTelemetry, version 0 (KIP-714): this broker collects no client metrics.
///
/// Clients get an empty subscription, which they request again after five minutes.
final class TelemetryHandlers {

    private static final int PUSH_INTERVAL_MS = 300_000;
    private static final int MAX_PUSH_BYTES = 1 << 20;

    private TelemetryHandlers() {}

    /// @param newIds generates instance ids for clients that have none yet
    static ApiHandler<GetTelemetrySubscriptionsRequestData, GetTelemetrySubscriptionsResponseData> subscriptions(
            Supplier<Uuid> newIds) {
        return (_, request) -> Promise.completed(new GetTelemetrySubscriptionsResponseData()
                .setClientInstanceId(
                        request.clientInstanceId().equals(Uuid.ZERO_UUID) ? newIds.get() : request.clientInstanceId())
                .setSubscriptionId(0)
                .setAcceptedCompressionTypes(List.of())
                .setPushIntervalMs(PUSH_INTERVAL_MS)
                .setTelemetryMaxBytes(MAX_PUSH_BYTES)
                .setDeltaTemporality(true)
                .setRequestedMetrics(List.of()));
    }

    static Promise<PushTelemetryResponseData> push(RequestContext context, PushTelemetryRequestData request) {
        boolean isAnonymous = request.clientInstanceId().equals(Uuid.ZERO_UUID);
        var code = isAnonymous ? Errors.INVALID_REQUEST : Errors.UNKNOWN_SUBSCRIPTION_ID;
        return Promise.completed(new PushTelemetryResponseData()
                .setErrorCode(context.countError(code).code()));
    }
}
