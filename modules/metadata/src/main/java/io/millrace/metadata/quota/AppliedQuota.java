package io.millrace.metadata.quota;

import io.millrace.metadata.image.QuotaEntity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The quota that applies to a client.
///
/// @param sharers the clients that use it together
/// @param limit   the limit for all of them on one node
public record AppliedQuota(Sharers sharers, double limit) {

    /// The clients that share a quota.
    ///
    /// @param user     null for any
    /// @param clientId null for any
    public record Sharers(
            QuotaType type, @Nullable String user, @Nullable String clientId) {}

    /// A place where a quota can be set, and who shares it.
    private record Level(
            QuotaEntity entity,
            @Nullable String user,
            @Nullable String clientId) {}

    /// The most specific quota of this type, in the order of Kafka: quotas of the user before those of all users,
    /// and those before quotas of client ids alone. A default quota applies to each user or client id by itself.
    ///
    /// @param quotas   limits by name, for each entity
    /// @param clientId empty if the client has none
    public static Optional<AppliedQuota> find(
            Map<QuotaEntity, Map<String, Double>> quotas, QuotaType type, String user, String clientId) {
        for (var level : levels(user, clientId)) {
            var limit = quotas.getOrDefault(level.entity(), Map.of()).get(type.label());
            if (limit != null)
                return Optional.of(new AppliedQuota(new Sharers(type, level.user(), level.clientId()), limit));
        }
        return Optional.empty();
    }

    private static List<Level> levels(String user, String clientId) {
        var any = QuotaEntity.DEFAULT;
        return List.of(
                new Level(QuotaEntity.ofClient(user, clientId), user, clientId),
                new Level(QuotaEntity.ofClient(user, any), user, clientId),
                new Level(QuotaEntity.ofClient(user, null), user, null),
                new Level(QuotaEntity.ofClient(any, clientId), user, clientId),
                new Level(QuotaEntity.ofClient(any, any), user, clientId),
                new Level(QuotaEntity.ofClient(any, null), user, null),
                new Level(QuotaEntity.ofClient(null, clientId), null, clientId),
                new Level(QuotaEntity.ofClient(null, any), null, clientId));
    }
}
