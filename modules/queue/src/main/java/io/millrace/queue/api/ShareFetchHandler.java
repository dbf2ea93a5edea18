package io.millrace.queue.api;

import io.millrace.coordinator.delivery.AcquireOptions;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.queue.api.WaitingShareFetch.Outcome;
import io.millrace.queue.delivery.AcquireRequest;
import io.millrace.queue.delivery.AcquireResult;
import io.millrace.queue.delivery.ShareSession;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.wire.LeaseField;
import io.millrace.wire.LeaseField.Lease;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/// ShareFetch, versions 1 and 2: applies the acknowledgements in the request, and gives the member of a share
/// group further records.
public final class ShareFetchHandler implements ApiHandler<ShareFetchRequestData, ShareFetchResponseData> {

    /// Estimated heap of a waiting fetch per partition.
    private static final long WAITING_BYTES_PER_PARTITION = 512;

    private static final Set<Errors> LASTING_REFUSALS = Set.of(Errors.UNKNOWN_TOPIC_ID, Errors.POLICY_VIOLATION);

    /// `ShareAcquireMode.RECORD_LIMIT`.
    private static final byte RECORD_LIMIT = 1;

    /// The longest delay of an error after which clients try again at once.
    private static final int MAX_REFUSAL_DELAY_MS = 5_000;

    /// The longest wait for a member that has records. Its client may fetch ahead, and then sends their
    /// acknowledgements only after the response.
    private static final int MAX_WAIT_WITH_RECORDS_MS = 500;

    private static final long NS_PER_MS = 1_000_000;

    private final ShareRequests requests;
    private final int maxBytes;

    /// @param maxBytes maximum bytes of records in one response, even if the client requests more
    public ShareFetchHandler(ShareRequests requests, int maxBytes) {
        this.requests = requests;
        this.maxBytes = maxBytes;
    }

    @Override
    public Promise<ShareFetchResponseData> handle(RequestContext context, ShareFetchRequestData request) {
        var invalid = ShareRequests.invalidReason(request.groupId(), request.memberId());
        if (invalid.isEmpty()) invalid = invalidReason(request);
        if (!invalid.isEmpty()) return refuse(context, Errors.INVALID_REQUEST, invalid);

        var acknowledgements = acknowledgements(context, request);
        var lease = LeaseField.read(request);
        if (lease.isPresent()) return fetchLease(context, request, lease.get(), acknowledgements);
        if (request.shareSessionEpoch() == ShareSessions.INITIAL_EPOCH && !acknowledgements.isEmpty())
            return refuse(context, Errors.INVALID_REQUEST, "the first request of a session has acknowledgements");
        var sessions = requests.sessions();
        return switch (sessions.of(context, request.groupId(), request.memberId(), request.shareSessionEpoch())) {
            case ShareSessions.Result.Refused(var code) -> refuseSession(context, request, code);
            case ShareSessions.Result.Active(var session) -> {
                boolean isLast = request.shareSessionEpoch() == ShareSessions.FINAL_EPOCH;
                if (!isLast && !sessions.update(session, request)) {
                    sessions.end(session);
                    yield refuseSession(context, request, Errors.SHARE_SESSION_LIMIT_REACHED);
                }
                // first, because finished records do not count towards the limit of record locks any more
                var stored = acknowledgements.apply(session);
                var fetched = isLast || request.isRenewAck()
                        ? Promise.completed(List.<Outcome>of())
                        : fetch(context, request, session, stored);
                yield fetched.flatMap(outcomes -> stored.map(codes -> {
                    if (isLast) sessions.end(session);
                    return response(context, session, outcomes, codes);
                }));
            }
        };
    }

    private Promise<ShareFetchResponseData> fetchLease(
            RequestContext context,
            ShareFetchRequestData request,
            Lease lease,
            ShareAcknowledgements acknowledgements) {
        var refusal = ShareRequests.refusal(context, lease);
        if (refusal != Errors.NONE) return refuse(context, refusal, refusal.message());
        var session = ShareSession.ofLease(request.groupId(), request.memberId(), lease);
        for (var topic : request.topics())
            for (var partition : topic.partitions())
                session.add(new PartitionId(topic.topicId(), partition.partitionIndex()));
        var stored = acknowledgements.apply(session);
        return fetch(context, request, session, stored)
                .flatMap(outcomes -> stored.map(codes -> response(context, session, outcomes, codes)));
    }

    /// A fetch might take longer than the time for which the records are renewed (KIP-1222).
    private static String invalidReason(ShareFetchRequestData request) {
        boolean wantsRecords = request.maxBytes() != 0
                || request.minBytes() != 0
                || request.maxRecords() != 0
                || request.maxWaitMs() != 0;
        return request.isRenewAck() && wantsRecords
                ? "maxBytes, minBytes, maxRecords and maxWaitMs must be 0 if isRenewAck is true."
                : "";
    }

    private ShareAcknowledgements acknowledgements(RequestContext context, ShareFetchRequestData request) {
        var all = requests.acknowledgements(context, request.isRenewAck());
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                if (partition.acknowledgementBatches().isEmpty()) continue;
                var ofPartition = all.of(new PartitionId(topic.topicId(), partition.partitionIndex()));
                for (var batch : partition.acknowledgementBatches())
                    ofPartition.add(batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes());
            }
        }
        return all;
    }

    private Promise<List<Outcome>> fetch(
            RequestContext context, ShareFetchRequestData request, ShareSession session, Promise<?> stored) {
        var quotas = context.quotas();
        int allowedBytes = Math.min(quotas == null ? maxBytes : quotas.limitFetchBytes(maxBytes), request.maxBytes());
        var partitions = session.partitions();
        if (partitions.isEmpty() || request.maxRecords() <= 0 || allowedBytes <= 0) return Promise.completed(List.of());
        var lease = session.lease();
        boolean isProbe = lease != null && lease.isProbe();
        if (quotas != null && !isProbe && quotas.isFetchingExceeded()) return Promise.completed(List.of());
        boolean isRecordLimit = request.shareAcquireMode() == RECORD_LIMIT;
        int maxRecords = isRecordLimit
                ? request.maxRecords()
                : session.nextCount(request.maxRecords(), requests.deliveries().nowNs());
        var options = new AcquireOptions(maxRecords, Math.max(1, request.batchSize()), isRecordLimit);
        var wanted = new AcquireRequest(session, options, allowedBytes, partitions.size(), 0);
        if (!context.reserveMemory(WAITING_BYTES_PER_PARTITION * partitions.size()))
            return delay(context, request, List.of());
        boolean hasRecords =
                session.unacknowledged().hasAny(_ -> true, requests.deliveries().nowNs());
        int maxWaitMs = hasRecords ? Math.min(request.maxWaitMs(), MAX_WAIT_WITH_RECORDS_MS) : request.maxWaitMs();
        return new WaitingShareFetch(context, requests.deliveries(), wanted, partitions, stored)
                .start(context.memory().allowedWaitMs(maxWaitMs))
                .flatMap(outcomes -> delayLastingRefusals(context, request, outcomes));
    }

    /// The client tries again at once, for as long as an unknown topic is in its metadata or a budget is full. So
    /// the response comes as late as an empty one.
    private static Promise<List<Outcome>> delayLastingRefusals(
            RequestContext context, ShareFetchRequestData request, List<Outcome> outcomes) {
        boolean isLasting = !outcomes.isEmpty()
                && outcomes.stream()
                        .allMatch(outcome -> outcome.result() instanceof AcquireResult.Refused(var code)
                                && LASTING_REFUSALS.contains(code));
        return isLasting ? delay(context, request, outcomes) : Promise.completed(outcomes);
    }

    /// Completes when an empty response would be sent.
    private static <T> Promise<T> delay(RequestContext context, ShareFetchRequestData request, T result) {
        long delayNs = Math.clamp(request.maxWaitMs(), 0, MAX_REFUSAL_DELAY_MS) * NS_PER_MS;
        var promise = new Promise<T>();
        context.shard().loop().schedule(delayNs, () -> promise.complete(result));
        return promise;
    }

    private ShareFetchResponseData response(
            RequestContext context, ShareSession session, List<Outcome> outcomes, Map<PartitionId, Errors> stored) {
        long nowNs = requests.deliveries().nowNs();
        int lockMs = requests.deliveries().lockDurationMs(context.shard(), session);
        int count = 0;
        for (var outcome : outcomes) {
            if (!(outcome.result() instanceof AcquireResult.Acquired acquired)) continue;
            session.moveToBack(outcome.partition());
            session.unacknowledged().onDelivered(outcome.partition(), acquired.count(), nowNs, lockMs * NS_PER_MS);
            count += acquired.count();
        }
        session.onDelivered(count, nowNs);
        return new ShareFetchResponseBuilder(context, session.lease() != null)
                .build(outcomes, stored)
                .setAcquisitionLockTimeoutMs(lockMs);
    }

    /// If it cannot open a session, the client tries again at once. So the error comes as late as an empty
    /// response.
    private static Promise<ShareFetchResponseData> refuseSession(
            RequestContext context, ShareFetchRequestData request, Errors code) {
        var refusal = refuse(context, code, code.message());
        return code == Errors.SHARE_SESSION_LIMIT_REACHED || request.shareSessionEpoch() == ShareSessions.INITIAL_EPOCH
                ? refusal.flatMap(response -> delay(context, request, response))
                : refusal;
    }

    private static Promise<ShareFetchResponseData> refuse(RequestContext context, Errors code, String message) {
        return Promise.completed(new ShareFetchResponseData()
                .setErrorCode(context.countError(code).code())
                .setErrorMessage(message));
    }
}
