package io.millrace.request.quota;

import io.millrace.metadata.image.QuotaEntity;
import io.millrace.metadata.quota.AppliedQuota;
import io.millrace.metadata.quota.AppliedQuota.Sharers;
import io.millrace.metadata.quota.QuotaType;
import io.millrace.model.RateLimit;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The quotas that apply to a user and client id.
///
/// The times are those of Kafka with its default settings: unused amounts accumulate for ten seconds, for
/// partitions for eleven.
public final class ClientQuotas {

    /// For how long unused amounts accumulate at most.
    static final Duration MAX_BURST = Duration.ofSeconds(11);

    private static final Duration BURST = Duration.ofSeconds(10);
    private static final Duration MAX_PAUSE = Duration.ofHours(1);
    private static final Duration MAX_REQUEST_TIME_PAUSE = Duration.ofSeconds(1);

    private final Map<QuotaEntity, Map<String, Double>> all;
    private final String user;
    private final Map<QuotaType, Quota> applied = new EnumMap<>(QuotaType.class);

    /// A limit, and the clients that use it together.
    record Quota(Sharers sharers, RateLimit limit) {}

    /// @param all the quotas of the cluster
    public ClientQuotas(Map<QuotaEntity, Map<String, Double>> all, String user, String clientId) {
        this.all = all;
        this.user = user;
        for (var type : QuotaType.values())
            AppliedQuota.find(all, type, user, clientId)
                    .ifPresent(found -> applied.put(type, new Quota(found.sharers(), rateLimit(type, found.limit()))));
    }

    private static RateLimit rateLimit(QuotaType type, double limit) {
        return switch (type) {
            case PRODUCER_BYTE_RATE, CONSUMER_BYTE_RATE, CONNECTION_CREATION_RATE ->
                new RateLimit(limit, BURST, MAX_PAUSE);
            case REQUEST_PERCENTAGE -> new RateLimit(limit, BURST, MAX_REQUEST_TIME_PAUSE);
            case CONTROLLER_MUTATION_RATE -> new RateLimit(limit, MAX_BURST, MAX_PAUSE);
        };
    }

    /// Whether these are the quotas of this user, and `current` has not changed since.
    @SuppressWarnings("ReferenceEquality") // images share the map until users, access rules or quotas change
    public boolean isFor(Map<QuotaEntity, Map<String, Double>> current, String user) {
        return current == all && user.equals(this.user);
    }

    /// Whether no quota applies to the client.
    public boolean isEmpty() {
        return applied.isEmpty();
    }

    @Nullable
    Quota find(QuotaType type) {
        return applied.get(type);
    }
}
