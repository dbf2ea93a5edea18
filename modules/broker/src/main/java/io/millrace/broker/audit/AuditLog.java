package io.millrace.broker.audit;

import io.millrace.broker.operation.Change;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Clock;
import io.millrace.model.LoggerLevels;
import io.millrace.model.NameText;
import io.millrace.model.access.AuditTrail;
import io.millrace.model.access.Client;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.OffsetCommitRequestData;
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
public final class AuditLog implements AuditTrail {

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    private static final Set<ApiKeys> CHANGES = EnumSet.of(
            ApiKeys.CREATE_TOPICS,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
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
            ApiKeys.WRITE_TXN_MARKERS,
            ApiKeys.INITIALIZE_SHARE_GROUP_STATE,
            ApiKeys.WRITE_SHARE_GROUP_STATE,
            ApiKeys.DELETE_SHARE_GROUP_STATE,
            ApiKeys.UPDATE_FEATURES);

    /// Clients repeat a request about a job in the object store until it is done. Within this time, the same
    /// request with the same outcome gets no further line.
    private static final long POLL_WINDOW_MS = 60_000;

    /// Older jobs are forgotten, and logged again.
    private static final int MAX_JOBS = 100;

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

    /// When each job was logged. All event loops share it; guarded by `this`.
    private final LinkedHashMap<Entry, Long> jobs = new LinkedHashMap<>();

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

    /// What is logged about a request.
    ///
    /// @param action the name of the API, or of the private operation
    /// @param names  empty if nothing is logged
    public record Subject(String action, List<String> names, Kind kind) {
        private static final Subject NONE = new Subject("", List.of(), Kind.RECORD_ACCESS);
    }

    /// Why a request is logged.
    public enum Kind {
        /// It changes the cluster, and is refused if its line cannot be written.
        CHANGE,

        /// It sets the offsets of a group from outside, as a reset or as an application. An application must go on
        /// if the line cannot be written, so the line is dropped then.
        POSSIBLE_RESET,

        /// It only reads or writes records.
        RECORD_ACCESS
    }

    /// Must see every request, and precede the check of rights, which removes what it refuses from the request.
    ///
    /// @param operation what a private operation in the request changes. If it changes nothing, the request is
    ///                  logged as Kafka's request would be, so no tag can keep a change out of the log
    public static Subject subjectOf(
            RequestContext context, ApiKeys api, ApiMessage request, Supplier<Optional<Change>> operation) {
        if (ConnectionState.isNode(context.connection())) return Subject.NONE;
        var change = operation.get();
        if (change.isPresent())
            return new Subject(change.get().action(), change.get().names(), Kind.CHANGE);
        var kind = kindOf(context, api, request);
        if (kind == Kind.RECORD_ACCESS && !(LOG.isDebugEnabled() && RECORD_ACCESS.contains(api))) return Subject.NONE;
        var names = AuditedNames.of(request, context.image());
        return names.isEmpty() ? Subject.NONE : new Subject(api.name, names, kind);
    }

    private static Kind kindOf(RequestContext context, ApiKeys api, ApiMessage request) {
        if (CHANGES.contains(api) || Interventions.includes(request, context.clientId())) return Kind.CHANGE;
        if (api == ApiKeys.DESCRIBE_GROUPS
                || api == ApiKeys.CONSUMER_GROUP_DESCRIBE
                || api == ApiKeys.STREAMS_GROUP_DESCRIBE)
            context.connectionState().outsideCommits().onGroupDescribed();
        return request instanceof OffsetCommitRequestData commit
                        && commit.generationIdOrMemberEpoch() < 0
                        && !context.connectionState().outsideCommits().isProgress(commit)
                ? Kind.POSSIBLE_RESET
                : Kind.RECORD_ACCESS;
    }

    @Override
    public String refusal() {
        return isBehind.getAsBoolean()
                ? "The change cannot be logged, because nobody reads the standard error of the node: it is not made"
                : "";
    }

    /// The names of what a request changes or reads; empty if there is nothing to log.
    public static List<String> namesIn(ApiMessage request) {
        return AuditedNames.of(request, ClusterImage.EMPTY);
    }

    /// Logs a request whose response is ready.
    public void log(RequestContext context, Subject subject) {
        var errors = context.errors().stream().map(Enum::name).toList();
        boolean isAllowed = errors.stream().noneMatch(code -> code.endsWith("AUTHORIZATION_FAILED"));
        var client = new Client(
                context.principal().toString(),
                context.clientHost().replaceFirst("^/", ""),
                context.connectionState().userGroups());
        var entry =
                new Entry(client, context.clientId(), subject.action(), firstOf(subject.names()), isAllowed, errors);
        switch (subject.kind()) {
            case CHANGE -> {
                if (!AuditedOperations.isJob(entry.names()) || registerJob(entry)) log(entry);
            }
            case POSSIBLE_RESET -> {
                // the next attempt may succeed, and needs a line of its own
                if (!errors.isEmpty())
                    context.connectionState().outsideCommits().forget();
                if (!isBehind.getAsBoolean()) log(entry);
            }
            case RECORD_ACCESS -> LOG.debug("{}", line(entry));
        }
    }

    @Override
    public void log(Entry entry) {
        output.accept(line(entry));
    }

    /// Returns whether the job is new.
    private synchronized boolean registerJob(Entry entry) {
        long nowMs = clock.wallMs();
        jobs.values().removeIf(loggedMs -> nowMs - loggedMs > POLL_WINDOW_MS);
        if (jobs.size() == MAX_JOBS) jobs.pollFirstEntry();
        return jobs.putIfAbsent(entry, nowMs) == null;
    }

    private String line(Entry entry) {
        return "{\"time\":%s,\"user\":%s,\"address\":%s,\"client\":%s,\"action\":%s,\"on\":%s,\"allowed\":%s,\"errors\":%s%s}"
                .formatted(
                        quote(Instant.ofEpochMilli(clock.wallMs()).toString()),
                        quote(excerpt(entry.client().principal())),
                        quote(entry.client().host()),
                        quote(excerpt(entry.clientId())),
                        quote(entry.action()),
                        list(firstOf(entry.names())),
                        entry.isAllowed(),
                        list(entry.errors()),
                        groupsField(entry.client().groups()));
    }

    /// Empty for a user without groups.
    private static String groupsField(Set<String> groups) {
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
        return '"' + NameText.printable(text.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
    }
}
