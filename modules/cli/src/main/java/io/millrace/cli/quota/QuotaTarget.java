package io.millrace.cli.quota;

import io.millrace.cli.acl.TenantRights;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.query.UnknownNames;
import io.millrace.model.access.MissingRight;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that say what a quota applies to: a user, a client id, both, an IP address, or topics.
final class QuotaTarget {

    @Option(names = "--user", paramLabel = "NAME", description = "A user.")
    private @Nullable String user;

    @Option(names = "--default-user", description = "Each user without its own quota.")
    private boolean isDefaultUser;

    @Option(names = "--client-id", paramLabel = "ID", description = "A client id. With --user: only for that user.")
    private @Nullable String clientId;

    @Option(names = "--default-client-id", description = "Each client id without its own quota.")
    private boolean isDefaultClientId;

    @Option(names = "--ip", paramLabel = "ADDRESS", description = "An IP address.")
    private @Nullable String ip;

    @Option(names = "--default-ip", description = "Each IP address without its own quota.")
    private boolean isDefaultIp;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "The topics that begin with PREFIX.")
    private @Nullable String prefix;

    /// @throws CommandException when the options contradict each other
    void validate() throws CommandException {
        requireOne("--user", user, isDefaultUser);
        requireOne("--client-id", clientId, isDefaultClientId);
        requireOne("--ip", ip, isDefaultIp);
        if (prefix != null) prefix = TenantRights.parsePrefix(prefix);
        var names = names();
        if (names.containsKey(ClientQuotaEntity.IP) && names.size() > 1)
            throw CommandException.usage("an IP address cannot be combined with a user or client id");
        if (prefix != null && names.size() > 1)
            throw CommandException.usage("--prefix cannot be combined with users, client ids or IP addresses");
    }

    /// @throws CommandException when the options name nobody
    void requireName() throws CommandException {
        if (names().isEmpty())
            throw new CommandException(
                    ExitCode.USAGE,
                    "the command does not say what the quota is for",
                    "add --user NAME, --client-id ID, --ip ADDRESS or --prefix PREFIX; or for all others --default-user, "
                            + "--default-client-id or --default-ip");
    }

    /// Warnings about a user that does not exist. Client ids are not known to the cluster.
    ///
    /// @param quotas the quotas that were set
    List<String> unknownNames(Admin admin, Collection<String> quotas) throws Exception {
        return user == null
                ? List.of()
                : UnknownNames.user(admin, user, removalCommand(user, quotas)).stream()
                        .toList();
    }

    String removalCommand(String userName, Collection<String> quotas) {
        var client = "";
        if (isDefaultClientId) client = " --default-client-id";
        else if (clientId != null) client = " --client-id " + MissingRight.quote(clientId);
        return "millrace quota remove %s --user %s%s"
                .formatted(String.join(" ", quotas), MissingRight.quote(userName), client);
    }

    private static void requireOne(String option, @Nullable String name, boolean isDefault) throws CommandException {
        if (name != null && isDefault)
            throw CommandException.usage(
                    "%s cannot be combined with %s".formatted(option, option.replace("--", "--default-")));
    }

    /// The names by entity type, in Kafka's terms; null stands for the default quota.
    private Map<String, @Nullable String> names() {
        var names = new LinkedHashMap<String, @Nullable String>();
        if (user != null || isDefaultUser) names.put(ClientQuotaEntity.USER, user);
        if (clientId != null || isDefaultClientId) names.put(ClientQuotaEntity.CLIENT_ID, clientId);
        if (ip != null || isDefaultIp) names.put(ClientQuotaEntity.IP, ip);
        if (prefix != null) names.put(DiskQuotas.TOPIC_PREFIX, prefix);
        return names;
    }

    /// Finds the quotas of these entities, also in combination with others.
    ClientQuotaFilter filter() {
        return ClientQuotaFilter.contains(components());
    }

    /// Finds the quotas of exactly this combination.
    ClientQuotaFilter exactFilter() {
        return ClientQuotaFilter.containsOnly(components());
    }

    private List<ClientQuotaFilterComponent> components() {
        var components = new ArrayList<ClientQuotaFilterComponent>();
        names().forEach((type, name) -> components.add(
                name == null
                        ? ClientQuotaFilterComponent.ofDefaultEntity(type)
                        : ClientQuotaFilterComponent.ofEntity(type, name)));
        return components;
    }

    /// Changes the quotas of this entity, all or none.
    ///
    /// @param limits null removes one
    void alter(Admin admin, Map<String, @Nullable Double> limits) throws Exception {
        Collection<ClientQuotaAlteration.Op> edits = new ArrayList<>();
        limits.forEach((name, limit) -> edits.add(new ClientQuotaAlteration.Op(name, limit)));
        var change = new ClientQuotaAlteration(entity(), edits);
        AdminCommand.await(admin.alterClientQuotas(List.of(change)).all());
    }

    @SuppressWarnings("NullAway") // the name of a default quota is null in Kafka's class
    private ClientQuotaEntity entity() {
        return new ClientQuotaEntity(names());
    }

    /// The names of an entity, which are null for default quotas.
    static Map<String, @Nullable String> names(ClientQuotaEntity entity) {
        var names = new LinkedHashMap<String, @Nullable String>();
        entity.entries().forEach((type, name) -> names.put(type, name));
        return names;
    }

    /// As in `user ann, default client id`.
    @Override
    public String toString() {
        return format(names());
    }

    /// @param names by entity type; null stands for the default quota
    static String format(Map<String, @Nullable String> names) {
        var parts = new ArrayList<String>();
        for (var type : List.of(
                ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP, DiskQuotas.TOPIC_PREFIX)) {
            if (!names.containsKey(type)) continue;
            var name = names.get(type);
            var label = type.replace('-', ' ');
            parts.add(name == null ? "default " + label : label + " " + name);
        }
        return String.join(", ", parts);
    }
}
