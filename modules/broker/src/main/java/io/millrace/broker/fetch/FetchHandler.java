package io.millrace.broker.fetch;

import io.millrace.broker.fetch.FetchSession.Position;
import io.millrace.broker.pause.FetchPauses;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.replica.PerShard;
import io.millrace.replica.Shards;
import io.millrace.request.Access;
import io.millrace.request.ApiHandler;
import io.millrace.request.ColdReads;
import io.millrace.request.RequestContext;
import io.millrace.request.SessionLimits;
import io.millrace.request.SessionMemory;
import io.millrace.rpc.PeerHandler;
import io.millrace.wire.PrivateTag;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Fetch, versions 4 to 18. Resolves the fetch session (KIP-227), reads the partitions with [WaitingFetch], and
/// builds the response with [FetchResponseBuilder]. Fetches of followers go to [FollowerFetchHandler], but only on
/// the listener between nodes: on other listeners, a request with a replica id is treated as a consumer's.
///
/// A session belongs to the event loop on which it was created. If a client reconnects and its new connection is
/// on another loop, it gets FETCH_SESSION_ID_NOT_FOUND and creates a new session.
public final class FetchHandler implements ApiHandler<FetchRequestData, FetchResponseData> {

    static final int FIRST_VERSION_WITH_TOPIC_IDS = 13;
    static final int FIRST_VERSION_WITH_RACKS = 11;

    /// The name of the listener between nodes.
    private static final String INTER_BROKER_LISTENER = "CLUSTER";

    private static final int FIRST_VERSION_WITH_SESSIONS = 7;
    private static final int NO_SESSION_EPOCH = -1;
    private static final int NEW_SESSION_EPOCH = 0;

    /// Estimated heap of a waiting fetch per partition, in addition to that of the session.
    private static final long WAITING_BYTES_PER_PARTITION = 256;

    /// Of a node, about 8 MB; each loop has an equal share.
    private static final int MAX_CAUGHT_UP_PARTITIONS = 20_000;

    private final Shards shards;
    private final ColdReads coldReads;
    private final FetchPauses pauses;
    private final Clock clock;
    private final int maxBytes;
    private final FollowerFetchHandler followerHandler;
    private final List<FetchSessionCache> sessionsByLoop = new ArrayList<>();
    private final PerShard<CaughtUpPartitions> caughtUp;

    /// @param maxBytes maximum bytes of records in one response, even if the client requests more
    /// @param limits   the limits of the fetch session caches
    public FetchHandler(
            Shards shards,
            ColdReads coldReads,
            Clock clock,
            int maxBytes,
            SessionLimits limits,
            Random random,
            FetchPauses pauses) {
        this.pauses = pauses;
        this.shards = shards;
        this.coldReads = coldReads;
        this.clock = clock;
        this.maxBytes = maxBytes;
        this.followerHandler = new FollowerFetchHandler(shards, coldReads, maxBytes);
        int loops = shards.all().size();
        this.caughtUp = new PerShard<>(
                shards, shard -> new CaughtUpPartitions(shard, shards, clock, MAX_CAUGHT_UP_PARTITIONS / loops));
        var memory = new SessionMemory(shards.all().getFirst().memory());
        for (var _ : shards.all()) {
            sessionsByLoop.add(new FetchSessionCache(
                    limits.sessions() == 0 ? 0 : Math.max(1, limits.sessions() / loops),
                    Math.max(1, limits.partitions() / loops),
                    memory,
                    new Random(random.nextLong())));
        }
    }

    /// The handler of [io.millrace.rpc.PeerApi#DURABLE_OFFSETS]: followers report up to which offsets they have
    /// synced.
    public PeerHandler durableOffsetsHandler() {
        return followerHandler::handleDurableOffsets;
    }

    private static boolean isFollower(RequestContext context, FetchRequestData request) {
        return context.access().equals(Access.UNLIMITED)
                && context.connection().listenerName().equals(INTER_BROKER_LISTENER)
                && request.replicaState().replicaId() >= 0;
    }

    @Override
    public Promise<FetchResponseData> handle(RequestContext context, FetchRequestData request) {
        if (isFollower(context, request)) return followerHandler.handle(context, request);
        var sessions = sessionsByLoop.get(context.connection().loop().index());
        boolean hasSessions = context.version() >= FIRST_VERSION_WITH_SESSIONS;
        if (!hasSessions || request.sessionEpoch() == NO_SESSION_EPOCH) {
            if (hasSessions && request.sessionId() != 0) sessions.remove(request.sessionId());
            return read(context, request, null, FetchSession.positionsOf(request), true);
        }
        if (request.sessionEpoch() == NEW_SESSION_EPOCH) return startSession(context, request, sessions);
        return continueSession(context, request, sessions);
    }

    private Promise<FetchResponseData> startSession(
            RequestContext context, FetchRequestData request, FetchSessionCache sessions) {
        if (request.sessionId() != 0) sessions.remove(request.sessionId());
        var positions = FetchSession.positionsOf(request);
        if (positions.isEmpty()) return read(context, request, null, positions, true);
        var session = sessions.open(request, context.version() >= FIRST_VERSION_WITH_TOPIC_IDS, clock.monotonicNs());
        if (session == null) return read(context, request, null, positions, true);
        return read(context, request, session, session.positions(), true);
    }

    private Promise<FetchResponseData> continueSession(
            RequestContext context, FetchRequestData request, FetchSessionCache sessions) {
        var session = sessions.get(request.sessionId());
        if (session == null) return errorResponse(context, Errors.FETCH_SESSION_ID_NOT_FOUND);
        if (request.sessionEpoch() != session.nextEpoch())
            return errorResponse(context, Errors.INVALID_FETCH_SESSION_EPOCH);
        if (session.usesTopicIds() != (context.version() >= FIRST_VERSION_WITH_TOPIC_IDS)) {
            return errorResponse(context, Errors.FETCH_SESSION_TOPIC_ID_ERROR);
        }
        if (!sessions.update(session, request, clock.monotonicNs())) {
            return errorResponse(context, Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        if (session.size() == 0) {
            sessions.remove(session.id());
            return read(context, request, null, List.of(), true);
        }
        return read(context, request, session, session.positions(), false);
    }

    private Promise<FetchResponseData> read(
            RequestContext context,
            FetchRequestData request,
            @Nullable FetchSession session,
            List<Position> positions,
            boolean isFull) {
        long bytes = WAITING_BYTES_PER_PARTITION * positions.size();
        if (context.reserveMemory(bytes)) return readReserved(context, request, session, positions, isFull);
        return context.awaitMemory(bytes).flatMap(isReserved -> {
            if (isReserved) return readReserved(context, request, session, positions, isFull);
            // old versions have no error for the whole fetch
            context.connection().close("there is no memory for a fetch of " + positions.size() + " partitions");
            return Promise.completed(new FetchResponseData());
        });
    }

    private Promise<FetchResponseData> readReserved(
            RequestContext context,
            FetchRequestData request,
            @Nullable FetchSession session,
            List<Position> positions,
            boolean isFull) {
        var quotas = context.quotas();
        int allowedBytes = quotas == null ? maxBytes : quotas.limitFetchBytes(maxBytes);
        int maxResponseBytes = Math.min(allowedBytes, Math.max(0, request.maxBytes()));
        int minResponseBytes = Math.clamp(request.minBytes(), 0, maxResponseBytes);
        var nearestReplica = new NearestReplica(context, request.rackId());
        boolean isReadCommitted = request.isolationLevel() == IsolationLevel.READ_COMMITTED.id();
        int maxWaitMs = context.memory().allowedWaitMs(request.maxWaitMs());
        // a client that does not wait asks for the present state
        boolean followsChanges = maxWaitMs > 0 && minResponseBytes > 0;
        var options = new WaitingFetch.Options(
                maxResponseBytes,
                minResponseBytes,
                isReadCommitted,
                pauses,
                FetchPauses.groupOf(context, request),
                PrivateTag.SCAN.isIn(request),
                followsChanges ? caughtUp.of(context.shard()).of(context.connectionState()) : null);
        var rights = new ReadRights(context, positions);
        StalePositions.beforeFetch(context, rights.allowed());
        var fetch = new WaitingFetch(context, shards, coldReads, rights.allowed(), options, nearestReplica);
        return fetch.start(maxWaitMs)
                .map(outcomes -> StalePositions.onFetched(
                        context, FetchResponseBuilder.of(context, session, rights.apply(outcomes), isFull)));
    }

    private static Promise<FetchResponseData> errorResponse(RequestContext context, Errors code) {
        return Promise.completed(
                new FetchResponseData().setErrorCode(context.countError(code).code()));
    }

    /// How full the sessions of the fullest loop are. Any thread.
    public long sessionsPercent() {
        return sessionsByLoop.stream()
                .mapToLong(FetchSessionCache::usedPercent)
                .max()
                .orElse(0);
    }
}
