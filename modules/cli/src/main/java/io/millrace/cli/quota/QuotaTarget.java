package io.millrace.cli.quota;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.acl.AclArguments;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.query.UnknownNames;
import io.millrace.client.RequestSender;
import io.millrace.client.security.Quotas;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.quota.ClientQuotaEntity;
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
        if (prefix != null) prefix = AclArguments.parsePrefix(prefix);
        var names = names();
        if (names.containsKey(ClientQuotaEntity.IP) && names.size() > 1)
            throw CommandException.usage("an IP address cannot be combined with a user or client id");
        if (prefix != null && names.size() > 1)
            throw CommandException.usage("--prefix cannot be combined with users, client ids or IP addresses");
    }

    /// @throws CommandException when the options name nobody
    void requireName() throws CommandException {
        if (names().isEmpty())
            throw CommandException.usage(
                    "the command does not say what the quota is for",
                    "add --user NAME, --client-id ID, --ip ADDRESS or --prefix PREFIX; or for all others --default-user, "
                            + "--default-client-id or --default-ip");
    }

    /// Warnings about a user that does not exist. Client ids are not known to the cluster.
    ///
    /// @param quotas the quotas that were set
    List<String> unknownNames(RequestSender kafka, Collection<String> quotas) throws Exception {
        return user == null
                ? List.of()
                : UnknownNames.user(kafka, user, removalCommand(user, quotas)).stream()
                        .toList();
    }

    String removalCommand(String userName, Collection<String> quotas) {
        var client = "";
        if (isDefaultClientId) client = " --default-client-id";
        else if (clientId != null) client = " --client-id " + shellWord(clientId);
        return "millrace quota remove %s --user %s%s".formatted(String.join(" ", quotas), shellWord(userName), client);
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
        if (prefix != null) names.put(Quotas.TOPIC_PREFIX, prefix);
        return names;
    }

    /// As in `user ann, default client id`.
    @Override
    public String toString() {
        return entity().toString();
    }

    Quotas.Entity entity() {
        return new Quotas.Entity(names());
    }
}
