package io.millrace.broker.audit;

import io.millrace.model.Clock;
import io.millrace.model.LoggerLevels;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/// Writes who has changed what in the cluster: a JSON object on one line for each request, with its outcome, and
/// never with a value that could be a secret.
///
/// Changes are logged at level `info`. At level `debug`, which can be set for this class while the node runs,
/// requests that write or read records are logged too. Requests of other nodes are not logged.
///
/// No line about a change is lost: while nobody reads the log, changes are refused ([#refusal]). Lines about
/// records may be dropped then.
public final class AuditLog {

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    private static final Set<ApiKeys> CHANGES = EnumSet.of(
            ApiKeys.CREATE_TOPICS,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            ApiKeys.LIST_PARTITION_REASSIGNMENTS, // carries the requests about links
            ApiKeys.ALTER_REPLICA_LOG_DIRS,
            ApiKeys.ELECT_LEADERS,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.ALTER_CLIENT_QUOTAS,
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
            ApiKeys.CREATE_ACLS,
            ApiKeys.DELETE_ACLS,
            ApiKeys.CREATE_DELEGATION_TOKEN,
            ApiKeys.RENEW_DELEGATION_TOKEN,
            ApiKeys.EXPIRE_DELEGATION_TOKEN,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
            ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
            ApiKeys.UNREGISTER_BROKER,
            ApiKeys.UPDATE_FEATURES);

    private static final Set<ApiKeys> RECORD_ACCESS = EnumSet.of(ApiKeys.PRODUCE, ApiKeys.FETCH, ApiKeys.OFFSET_COMMIT);

    /// The rest is left out: a request can name thousands of topics.
    private static final int MAX_NAMES = 100;

    /// How much is written of each name, and of all names in a line, in characters.
    private static final int MAX_NAME_CHARS = 300;

    private static final int MAX_LINE_CHARS = 10_000;

    private static final Marker KEPT = MarkerFactory.getMarker(LoggerLevels.KEPT);

    private final Clock clock;
    private final Consumer<String> output;
    private final BooleanSupplier isBehind;

    public AuditLog(Clock clock) {
        this(
                clock,
                line -> LOG.info(KEPT, "{}", line),
                LoggerFactory.getILoggerFactory() instanceof LoggerLevels log ? log::isBehind : () -> false);
    }

    /// @param output   gets the lines about changes
    /// @param isBehind whether so many lines wait that there must be no further change
    public AuditLog(Clock clock, Consumer<String> output, BooleanSupplier isBehind) {
        this.clock = clock;
        this.output = output;
        this.isBehind = isBehind;
    }

    /// Why a request that this log covers must not be handled now; empty if it may be.
    public String refusal(RequestContext context, ApiKeys api) {
        boolean isChange = CHANGES.contains(api) && !ConnectionState.isNode(context.connection());
        return isChange && isBehind.getAsBoolean()
                ? "The change cannot be logged, because nobody reads the standard error of the node: it is not made"
                : "";
    }

    /// Whether requests of this API are logged now.
    public boolean covers(ApiKeys api) {
        return CHANGES.contains(api) || (LOG.isDebugEnabled() && RECORD_ACCESS.contains(api));
    }

    /// The names of what a request changes or reads; empty if there is nothing to log.
    public static List<String> namesIn(ApiMessage request) {
        return AuditedNames.of(request);
    }

    /// Logs a request whose response is ready.
    ///
    /// @param names from [#namesIn]
    public void log(RequestContext context, ApiKeys api, List<String> names) {
        if (ConnectionState.isNode(context.connection())) return;
        var errors = context.errors();
        boolean isAllowed = errors.stream().noneMatch(code -> code.name().endsWith("AUTHORIZATION_FAILED"));
        var line =
                "{\"time\":%s,\"user\":%s,\"address\":%s,\"client\":%s,\"action\":%s,\"on\":%s,\"allowed\":%s,\"errors\":%s%s}"
                        .formatted(
                                quote(Instant.ofEpochMilli(clock.wallMs()).toString()),
                                quote(excerpt(context.principal().toString())),
                                quote(context.clientHost().replaceFirst("^/", "")),
                                quote(excerpt(context.clientId())),
                                quote(context.api()),
                                list(firstOf(names)),
                                isAllowed,
                                list(errors.stream().map(Enum::name).toList()),
                                groupsField(context));
        if (CHANGES.contains(api)) output.accept(line);
        else LOG.debug("{}", line);
    }

    /// Empty for a user without groups.
    private static String groupsField(RequestContext context) {
        var groups = context.connectionState().userGroups();
        return groups.isEmpty() ? "" : ",\"groups\":" + list(firstOf(List.copyOf(groups)));
    }

    private static List<String> firstOf(List<String> names) {
        var first = new ArrayList<String>();
        int chars = 0;
        for (var name : names) {
            var excerpt = excerpt(name);
            chars += quote(excerpt).length();
            if (first.size() == MAX_NAMES || chars > MAX_LINE_CHARS) break;
            first.add(excerpt);
        }
        return first;
    }

    private static String excerpt(String name) {
        return name.length() <= MAX_NAME_CHARS ? name : name.substring(0, MAX_NAME_CHARS) + "...";
    }

    private static String list(List<String> texts) {
        return "[" + String.join(",", texts.stream().map(AuditLog::quote).toList()) + "]";
    }

    /// A JSON string. Names come from clients: none may end the line or the string.
    static String quote(String text) {
        var json = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') json.append('\\').append(c);
            else if (c < ' ' || (c >= 0x7f && c < 0xa0) || c == 0x2028 || c == 0x2029)
                json.append("\\u%04x".formatted((int) c));
            else json.append(c);
        }
        return json.append('"').toString();
    }
}
