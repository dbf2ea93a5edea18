package io.millrace.queue.api;

import io.millrace.metadata.image.ClusterLevel;
import io.millrace.queue.delivery.ShareDeliveries;
import io.millrace.queue.delivery.ShareSession;
import io.millrace.replica.Shard;
import io.millrace.request.RequestContext;
import io.millrace.request.SessionLimits;
import io.millrace.request.SessionMemory;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.wire.LeaseField.Lease;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// What ShareFetch and ShareAcknowledge have in common: the share sessions of each event loop, and the
/// deliveries.
public final class ShareRequests {

    /// The length of a UUID as text, which Kafka's clients use.
    private static final int MAX_MEMBER_ID_LENGTH = 36;

    private final ShareDeliveries deliveries;
    private final AcknowledgementRelay relay;
    private final List<ShareSessions> sessionsByLoop;

    /// @param limits of the share sessions of all loops together
    /// @param brokers returns the clients with which a shard reaches the new leaders of partitions
    public ShareRequests(ShareDeliveries deliveries, SessionLimits limits, Function<Shard, BrokerClients> brokers) {
        this.relay = new AcknowledgementRelay(brokers);
        this.deliveries = deliveries;
        int loops = deliveries.shards().all().size();
        var ofLoop = new SessionLimits(Math.ceilDiv(limits.sessions(), loops), limits.partitions() / loops);
        var memory = new SessionMemory(deliveries.shards().all().getFirst().memory());
        var lastSessionId = new AtomicLong();
        this.sessionsByLoop = IntStream.range(0, loops)
                .mapToObj(_ -> new ShareSessions(deliveries, ofLoop, memory, lastSessionId))
                .toList();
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

    /// The sessions of the connection's loop.
    ShareSessions sessions(RequestContext request) {
        return sessionsByLoop.get(request.shard().loop().index());
    }

    /// The acknowledgements of a request, none yet.
    ShareAcknowledgements acknowledgements(RequestContext request, boolean hasRenewals) {
        return new ShareAcknowledgements(request, deliveries, relay, hasRenewals);
    }

    /// The duration of a member's record locks.
    int lockDurationMs(RequestContext request, ShareSession session) {
        var limits = deliveries.of(request.shard()).settings().limitsOf(session.group());
        return (int) session.adjust(limits).lockDurationMs();
    }

    /// Why a request for a lease is refused; NONE if it is not.
    static Errors refusal(RequestContext request, Lease lease) {
        if (!request.image().level().includes(ClusterLevel.QUEUES)) return Errors.UNSUPPORTED_VERSION;
        return lease.isValid() ? Errors.NONE : Errors.INVALID_REQUEST;
    }

    /// How full the sessions of the fullest loop are. Any thread.
    public long sessionsPercent() {
        return sessionsByLoop.stream()
                .mapToLong(ShareSessions::usedPercent)
                .max()
                .orElse(0);
    }
}
