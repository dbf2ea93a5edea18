package io.millrace.cli.quota;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.Table;
import io.millrace.cli.query.PrefixSizes;
import io.millrace.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;

/// `millrace quota list`: lists quotas.
@Command(
        name = "list",
        description = "List the quotas of the cluster, or those of a user, client id, IP address or topic prefix.",
        footer = {
            "",
            "JSON: {\"quotas\":[{\"user\",\"clientId\",\"ip\",\"topicPrefix\",\"defaults\":[],\"name\",\"limit\",\"used\"}]}"
        })
final class QuotaList extends AdminCommand {

    @ArgGroup(exclusive = false, multiplicity = "0..1")
    private QuotaTarget target = new QuotaTarget();

    /// @param names by entity type; null stands for the default quota
    private record Quota(Map<String, @Nullable String> names, String name, double limit) {

        /// Null if it is not for topics.
        @Nullable
        String topicPrefix() {
            return names.get(DiskQuotas.TOPIC_PREFIX);
        }
    }

    @Override
    public void validate() throws CommandException {
        target.validate();
    }

    @Override
    public int execute(Admin admin) throws Exception {
        var quotas = new ArrayList<Quota>();
        await(admin.describeClientQuotas(target.filter()).entities())
                .forEach((entity, limits) -> new TreeMap<>(limits)
                        .forEach((name, limit) -> quotas.add(new Quota(QuotaTarget.names(entity), name, limit))));
        quotas.sort(Comparator.comparing(quota -> QuotaTarget.format(quota.names())));
        var prefixes =
                quotas.stream().map(Quota::topicPrefix).filter(Objects::nonNull).toList();
        var sizes = prefixes.isEmpty()
                ? Map.<String, Long>of()
                : PrefixSizes.read(admin, prefixes).orElse(Map.of());
        if (json) {
            print(Json.object(
                    "quotas", quotas.stream().map(quota -> toJson(quota, sizes)).toList()));
        } else if (quotas.isEmpty()) {
            note("there are no quotas");
        } else {
            print(prefixes.isEmpty() ? table(quotas) : tableWithUse(quotas, sizes));
        }
        return ExitCode.OK;
    }

    private static Table table(List<Quota> quotas) {
        var table = new Table("FOR", "QUOTA", "LIMIT");
        quotas.forEach(
                quota -> table.addRow(QuotaTarget.format(quota.names()), quota.name(), QuotaSet.format(quota.limit())));
        return table;
    }

    /// @param sizes what topics take on disk, by prefix
    private static Table tableWithUse(List<Quota> quotas, Map<String, Long> sizes) {
        var table = new Table("FOR", "QUOTA", "LIMIT", "USED");
        for (var quota : quotas) {
            var prefix = quota.topicPrefix();
            table.addRow(
                    QuotaTarget.format(quota.names()),
                    quota.name(),
                    prefix == null ? QuotaSet.format(quota.limit()) : ByteSizeFormat.format((long) quota.limit()),
                    prefix == null ? "" : DiskQuotas.format(sizes.get(prefix)));
        }
        return table;
    }

    private static Map<String, @Nullable Object> toJson(Quota quota, Map<String, Long> sizes) {
        var prefix = quota.topicPrefix();
        return Json.object(
                "user", quota.names().get(ClientQuotaEntity.USER),
                "clientId", quota.names().get(ClientQuotaEntity.CLIENT_ID),
                "ip", quota.names().get(ClientQuotaEntity.IP),
                "topicPrefix", prefix,
                "defaults", defaults(quota.names()),
                "name", quota.name(),
                "limit", quota.limit(),
                "used", prefix == null ? null : sizes.get(prefix));
    }

    /// The fields that are null because this is the default quota.
    private static List<String> defaults(Map<String, @Nullable String> names) {
        return Stream.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP)
                .filter(type -> names.containsKey(type) && names.get(type) == null)
                .map(type -> type.equals(ClientQuotaEntity.CLIENT_ID) ? "clientId" : type)
                .toList();
    }
}
