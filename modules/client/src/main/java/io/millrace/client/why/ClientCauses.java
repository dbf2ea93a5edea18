package io.millrace.client.why;

import static io.millrace.model.NameText.shellWord;

import io.millrace.client.KafkaSession;
import io.millrace.metadata.quota.QuotaType;
import io.millrace.model.DurationText;
import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.activity.ClientError;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientReport;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// The causes that show in what nodes have answered to clients: missing rights, quotas and refusals.
final class ClientCauses {

    /// Older errors and pauses are no cause any more. A missing right is a cause until it is granted.
    private static final long RECENT_MS = 60_000;

    /// Errors that neither pass by themselves nor show in the state of a partition.
    private static final Set<Errors> REFUSALS = EnumSet.of(
            Errors.MESSAGE_TOO_LARGE,
            Errors.RECORD_LIST_TOO_LARGE,
            Errors.INVALID_RECORD,
            Errors.INVALID_TIMESTAMP,
            Errors.CORRUPT_MESSAGE,
            Errors.POLICY_VIOLATION,
            Errors.UNSUPPORTED_COMPRESSION_TYPE,
            Errors.INVALID_PRODUCER_EPOCH,
            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
            Errors.INCONSISTENT_GROUP_PROTOCOL,
            Errors.INVALID_SESSION_TIMEOUT,
            Errors.GROUP_MAX_SIZE_REACHED,
            Errors.FENCED_INSTANCE_ID,
            Errors.UNRELEASED_INSTANCE_ID,
            Errors.UNSUPPORTED_ASSIGNOR,
            Errors.OFFSET_METADATA_TOO_LARGE);

    private ClientCauses() {}

    /// What keeps clients from writing to a topic.
    static List<Cause> ofWriters(String topic, List<ClientReport> clients) {
        var causes = new ArrayList<Cause>();
        for (var client : clients) {
            boolean isConsumer =
                    !client.names().groups().isEmpty() || client.presence().fetchIdleMs() != ClientReport.NEVER;
            for (var error : client.errors()) {
                var api = error.kind().api();
                boolean isWrite =
                        api.equals(ApiKeys.PRODUCE.name) || (api.equals(ApiKeys.METADATA.name) && !isConsumer);
                if (isWrite && error.kind().topic().equals(topic))
                    ofError(client, error, Operation.WRITE).ifPresent(causes::add);
            }
            if (client.names().writes().contains(topic))
                ofQuota(client, QuotaType.PRODUCER_BYTE_RATE).ifPresent(causes::add);
        }
        return causes;
    }

    static boolean areTimestampsRefused(String topic, List<ClientReport> clients) {
        return clients.stream()
                .flatMap(client -> client.errors().stream())
                .filter(error -> error.ageMs() <= RECENT_MS)
                .map(ClientError::kind)
                .anyMatch(kind ->
                        kind.code() == Errors.INVALID_TIMESTAMP && kind.topic().equals(topic));
    }

    /// What keeps the clients of a group from reading.
    static List<Cause> ofReaders(String group, List<ClientReport> clients) {
        var causes = new ArrayList<Cause>();
        for (var client : clients) {
            for (var error : client.errors()) {
                var kind = error.kind();
                boolean isRead = kind.group().isEmpty()
                        && !kind.api().equals(ApiKeys.PRODUCE.name)
                        && client.names().groups().contains(group);
                if (isRead || kind.group().equals(group))
                    ofError(client, error, Operation.READ).ifPresent(causes::add);
            }
            if (client.names().groups().contains(group))
                ofQuota(client, QuotaType.CONSUMER_BYTE_RATE).ifPresent(causes::add);
        }
        return causes;
    }

    /// The clients that may be the missing members of a group: a consumer that may not describe its topics fails
    /// before it names its group.
    static List<Cause> ofOutsiders(List<String> topics, List<ClientReport> clients) {
        var causes = new ArrayList<Cause>();
        for (var client : clients) {
            if (!client.names().groups().isEmpty() || !client.names().writes().isEmpty()) continue;
            for (var error : client.errors())
                if (error.isDenied()
                        && error.kind().api().equals(ApiKeys.METADATA.name)
                        && topics.contains(error.kind().topic()))
                    ofError(client, error, Operation.READ).ifPresent(causes::add);
        }
        return causes;
    }

    /// The topics that a consumer of the group has not found. A request for metadata names no group, so there are
    /// none if the client also writes, or is in another group.
    static List<String> unknownTopics(String group, ClientReport client) {
        var names = client.names();
        if (isTool(client) || !names.writes().isEmpty() || !Set.of(group).containsAll(names.groups())) return List.of();
        return client.errors().stream()
                // a consumer that reads by now may have been restarted with the right name
                .filter(error -> names.reads().isEmpty() || error.ageMs() <= RECENT_MS)
                .map(ClientError::kind)
                .filter(kind -> kind.code() == Errors.UNKNOWN_TOPIC_OR_PARTITION
                        && kind.api().equals(ApiKeys.METADATA.name))
                .map(ClientError.Kind::topic)
                .filter(topic -> !topic.isEmpty())
                .toList();
    }

    /// @param needed what the client wants to do, although it may have failed already at describing the topic
    private static Optional<Cause> ofError(ClientReport client, ClientError error, Operation needed) {
        if (isLookupOfTool(client, error)) return Optional.empty();
        var age = DurationText.formatShort(error.ageMs());
        if (error.isDenied())
            return error.kind()
                    .missingRight(client.identity().principal())
                    .map(right -> new Cause(
                            Cause.Kind.MISSING_RIGHT,
                            "User %s may not %s %s %s: client %s was refused."
                                    .formatted(
                                            client.identity().user(),
                                            lower(right.operation()),
                                            lower(right.type()),
                                            right.name(),
                                            Phrases.client(client)),
                            "Any user can try that. Only if this one is meant to %s it, an administrator grants the permission:"
                                    .formatted(lower(needed)),
                            new MissingRight(right.principal(), needed, right.type(), right.name()).command()));
        var code = error.kind().code();
        if (error.ageMs() > RECENT_MS) return Optional.empty();
        boolean isHiddenTopic = code == Errors.TOPIC_AUTHORIZATION_FAILED
                && error.kind().topic().isEmpty()
                && error.kind().group().isEmpty();
        if (isHiddenTopic)
            return Optional.of(new Cause(
                    Cause.Kind.MISSING_RIGHT,
                    "Client %s was refused a topic that you may not describe.".formatted(Phrases.client(client)),
                    "An administrator sees which topic it is:",
                    listCommand(client)));
        var fullBudget = BudgetCauses.ofError(error);
        if (fullBudget.isPresent()) return fullBudget;
        if (!REFUSALS.contains(code)) return Optional.empty();
        var message = error.message().isEmpty() ? code.message() : error.message();
        var summary = "A %s request of client %s was refused %s ago with %s: %s"
                .formatted(error.kind().api(), Phrases.client(client), age, code, message);
        boolean isTooLarge = code == Errors.MESSAGE_TOO_LARGE;
        var advice = switch (code) {
            case MESSAGE_TOO_LARGE -> "Send smaller records, or raise the limit:";
            case INVALID_TIMESTAMP ->
                "Check the clocks of the nodes, and then the timestamps of the client. This shows all its errors:";
            case GROUP_MAX_SIZE_REACHED ->
                "Raise that limit or make the group smaller, and then restart the refused members. This shows their errors:";
            default -> "Correct the client. This shows all its errors:";
        };
        var command = isTooLarge
                ? "millrace config set max.message.bytes=BYTES --topic "
                        + shellWord(error.kind().topic())
                : listCommand(client);
        return Optional.of(new Cause(Cause.Kind.REFUSED, summary, advice, command));
    }

    /// Somebody who only looks at a topic or group, perhaps with `why` itself, does not want to write or join.
    private static boolean isLookupOfTool(ClientReport client, ClientError error) {
        return isTool(client)
                && List.of(ApiKeys.METADATA.name, ApiKeys.FIND_COORDINATOR.name)
                        .contains(error.kind().api());
    }

    /// Whether many unrelated uses share the id of this client.
    static boolean isTool(ClientReport client) {
        var id = client.identity().clientId();
        return id.equals(KafkaSession.CLIENT_ID)
                || id.equals(ClientIdentity.COMMAND_LINE_ID)
                || id.startsWith("adminclient-");
    }

    private static String listCommand(ClientReport client) {
        return "millrace client list --all --json --user "
                + shellWord(client.identity().user());
    }

    private static Optional<Cause> ofQuota(ClientReport client, QuotaType bytes) {
        var pauses = client.throttling();
        if (pauses == null
                || pauses.ageMs() > RECENT_MS
                || !List.of(bytes.label(), QuotaType.REQUEST_PERCENTAGE.label()).contains(pauses.quota()))
            return Optional.empty();
        var target = pauses.user() == null ? "" : " --user " + shellWord(pauses.user());
        if (pauses.clientId() != null)
            target += pauses.clientId().isEmpty()
                    ? " --default-client-id"
                    : " --client-id " + shellWord(pauses.clientId());
        return Optional.of(new Cause(
                Cause.Kind.QUOTA,
                "Client %s is above its quota %s=%s, and has had to pause for %s."
                        .formatted(
                                Phrases.client(client),
                                pauses.quota(),
                                plain(pauses.limit()),
                                DurationText.formatShort(pauses.pausedMs())),
                "This doubles the quota:",
                "millrace quota set %s=%s%s".formatted(pauses.quota(), plain(2 * pauses.limit()), target)));
    }

    private static String plain(double number) {
        return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
