package io.millrace.cli.quota;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.query.PrefixSizes;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.jspecify.annotations.Nullable;

/// The disk quotas of topics with a common prefix, and what these topics take.
public final class DiskQuotas {

    /// The entity type, in the terms of Kafka's quotas.
    static final String TOPIC_PREFIX = "topic-prefix";

    static final String DISK_BYTES = "disk_bytes";

    private DiskQuotas() {}

    /// @param limit bytes; null if there is no quota
    /// @param used  bytes; null if unknown
    public record Use(@Nullable Long limit, @Nullable Long used) {

        public static final Use UNKNOWN = new Use(null, null);

        /// As in `31.2 GiB of 50.0 GiB`.
        @Override
        public String toString() {
            var size = format(used);
            return limit == null ? size : size + " of " + ByteSizeFormat.format(limit);
        }
    }

    /// `-` if unknown.
    static String format(@Nullable Long bytes) {
        return bytes == null ? "-" : ByteSizeFormat.format(bytes);
    }

    /// Sets the quota of the topics that begin with `prefix`.
    public static void set(Admin admin, String prefix, long bytes) throws Exception {
        var entity = new ClientQuotaEntity(Map.of(TOPIC_PREFIX, prefix));
        var limit = new ClientQuotaAlteration.Op(DISK_BYTES, (double) bytes);
        AdminCommand.await(admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(limit))))
                .all());
    }

    /// The use of each prefix in `prefixes`. What this client may not see is null.
    public static SortedMap<String, Use> read(Admin admin, Iterable<String> prefixes) throws Exception {
        var wanted = new TreeMap<String, Use>();
        for (var prefix : prefixes) wanted.put(prefix, Use.UNKNOWN);
        if (wanted.isEmpty()) return wanted;
        var limits = readLimits(admin);
        var sizes = PrefixSizes.read(admin, wanted.keySet()).orElse(Map.of());
        wanted.replaceAll((prefix, _) -> new Use(limits.get(prefix), sizes.get(prefix)));
        return wanted;
    }

    private static Map<String, Long> readLimits(Admin admin) throws Exception {
        var filter = ClientQuotaFilter.contains(List.of(ClientQuotaFilterComponent.ofEntityType(TOPIC_PREFIX)));
        var limits = new TreeMap<String, Long>();
        try {
            AdminCommand.await(admin.describeClientQuotas(filter).entities()).forEach((entity, quotas) -> {
                var limit = quotas.get(DISK_BYTES);
                if (limit != null) limits.put(entity.entries().get(TOPIC_PREFIX), limit.longValue());
            });
        } catch (AuthorizationException | UnsupportedVersionException _) {
            return new TreeMap<>(); // the command shows the rest
        }
        return limits;
    }
}
