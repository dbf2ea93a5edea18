package io.millrace.queue.api;

import io.millrace.metadata.image.ClusterLevel;
import io.millrace.queue.delivery.ShareDeliveries;
import io.millrace.replica.Shard;
import io.millrace.request.RequestContext;
import io.millrace.request.SessionLimits;
import io.millrace.request.SessionMemory;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.wire.LeaseField.Lease;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// What ShareFetch and ShareAcknowledge have in common: the share sessions and the deliveries.
public final class ShareRequests {

    /// The length of a UUID as text, which Kafka's clients use.
    private static final int MAX_MEMBER_ID_LENGTH = 36;

    private final ShareDeliveries deliveries;
    private final AcknowledgementRelay relay;
    private final ShareSessions sessions;

    /// @param limits of the share sessions
    /// @param brokers returns the clients with which a shard reaches the new leaders of partitions
    public ShareRequests(ShareDeliveries deliveries, SessionLimits limits, Function<Shard, BrokerClients> brokers) {
        this.relay = new AcknowledgementRelay(brokers);
        this.deliveries = deliveries;
        var memory = new SessionMemory(deliveries.shards().all().getFirst().memory());
        this.sessions = new ShareSessions(deliveries, limits, memory);
    }

    /// Why no share group has such a member; empty if it can.
    static String invalidReason(@Nullable String group, @Nullable String member) {
        if (group == null) return "Invalid group id in the request.";
        boolean isValid = member != null && !member.isEmpty() && member.length() <= MAX_MEMBER_ID_LENGTH;
        return isValid ? "" : "Invalid member id in the request.";
    }

    public ShareDeliveries deliveries() {
        return deliveries;
    }

    ShareSessions sessions() {
        return sessions;
    }

    /// The acknowledgements of a request, none yet.
    ShareAcknowledgements acknowledgements(RequestContext request, boolean hasRenewals) {
        return new ShareAcknowledgements(request, deliveries, relay, hasRenewals);
    }

    /// Why a request for a lease is refused; NONE if it is not.
    static Errors refusal(RequestContext request, Lease lease) {
        if (!request.image().level().includes(ClusterLevel.QUEUES)) return Errors.UNSUPPORTED_VERSION;
        return lease.isValid() ? Errors.NONE : Errors.INVALID_REQUEST;
    }

    /// How full the sessions are. Any thread.
    public long sessionsPercent() {
        return sessions.usedPercent();
    }
}
