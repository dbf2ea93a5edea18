package io.millrace.http.rest.route;

import io.millrace.client.Failure;
import io.millrace.client.FieldNames;
import io.millrace.client.Remedy;
import io.millrace.client.Subject;
import io.millrace.client.plan.Consent;
import io.millrace.client.plan.Costs;
import io.millrace.json.Json;
import io.millrace.json.JsonOutput;
import io.millrace.model.access.MissingRight;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/// Why a request is not carried out, as a problem document for the client (RFC 9457).
public final class Problem extends Exception {

    private static final long serialVersionUID = 1;

    /// The header with which a client can repeat a request that writes messages, without writing them twice.
    public static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    /// Why a group can have members although its clients have stopped.
    public static final String MEMBERS_OVER_HTTP =
            "; one that reads over HTTP leaves 60 seconds after its last request, or when its stream ends";

    private final int status;
    private final String title;
    private final transient Remedy remedy;
    private final String code;

    /// Further fields of the document, as a tree of JSON.
    private transient Map<String, Object> extensions = Map.of();

    private Problem(int status, String title, String detail, String next, String code) {
        this(status, title, detail, new Remedy.Advice(next), code);
    }

    private Problem(int status, String title, String detail, Remedy remedy, String code) {
        super(detail, null, false, false);
        this.status = status;
        this.title = title;
        this.remedy = remedy;
        this.code = code;
    }

    /// @param title  the kind of problem
    /// @param detail what is wrong with this request
    /// @param next   what to do; may be empty
    public static Problem of(int status, String title, String detail, String next) {
        return new Problem(status, title, detail, next, "");
    }

    /// The request itself is wrong: status 400.
    public static Problem invalid(String detail, String next) {
        return of(400, "invalid request", detail, next);
    }

    /// A change would lose more than the request consents to: status 409, with the costs.
    static Problem withoutConsent(Costs costs, Consent given) {
        return of(
                        409,
                        "loss needs consent",
                        new Costs(given.missing(costs)).refusal(),
                        "if the loss is meant, repeat the request with ?allow_loss=true")
                .withCosts(costs, given);
    }

    /// The same, with the costs, and with the consent that adds them to the given consent.
    Problem withCosts(Costs costs, Consent given) {
        var problem = new Problem(status, title, Objects.requireNonNull(getMessage()), remedy, code);
        problem.extensions = Map.of(
                "costs",
                costs.toJson(FieldNames.SNAKE_CASE),
                "consent",
                given.plus(costs).toText());
        return problem;
    }

    /// The same, with the part of the request that it is about.
    public Problem in(String part) {
        return new Problem(status, title, part + ": " + getMessage(), remedy, code);
    }

    /// The same, with a remark after the detail.
    public Problem withNote(String note) {
        return new Problem(status, title, getMessage() + "; " + note, remedy, code);
    }

    /// The same, with other advice.
    public Problem withNext(String advice) {
        return new Problem(status, title, Objects.requireNonNull(getMessage()), advice, code);
    }

    /// It is not known whether the request was carried out.
    ///
    /// @param hasKey whether the request has the header [#IDEMPOTENCY_KEY]
    public static Problem unanswered(String detail, boolean hasKey) {
        var advice = hasKey ? "repeat it with the same " + IDEMPOTENCY_KEY : "check before you repeat it";
        return of(504, "no answer", detail + "; the request may have been carried out", advice);
    }

    /// The same for a request that changes nothing.
    public static Problem unansweredRead(String detail) {
        return of(504, "no answer", detail, "repeat it");
    }

    /// The login has ended while a change was running. The code tells programs not to repeat the change unchecked.
    public static Problem unansweredAtEndOfLogin() {
        return new Problem(
                401,
                "login required",
                new Failure.SessionEnded().detail(),
                "log in again, and check before you repeat the request: it may have been carried out",
                Errors.REQUEST_TIMED_OUT.name());
    }

    /// The problem that a failure of the Kafka client stands for.
    public static Problem of(Failure failure) {
        return switch (failure) {
            case Failure.Refused refused -> ofRefusal(refused);
            case Failure.NoSuchPartition _ -> of(404, "no such partition", failure.detail(), "leave the partition out");
            case Failure.OffsetAfterEnd read ->
                invalid(failure.detail(), "begin with offset=%d to wait for new messages".formatted(read.end()));
            case Failure.MessageTooLarge message ->
                of(
                        413,
                        "message too large",
                        failure.detail(),
                        "use a Kafka client or the command line (millrace consume, millrace dlq), or give the node a larger heap; GET topics/{topic}/messages goes on at offset %d with skip_too_large=true"
                                .formatted(message.nextOffset()));
            case Failure.OtherKindOfGroup(var group) ->
                of(
                        409,
                        "group of another kind",
                        "group %s is a share group, or has members with which HTTP clients cannot share partitions"
                                .formatted(group),
                        "POST /api/v1/share-groups/%s/receive gets the messages of a share group; otherwise use another group_id"
                                .formatted(group));
            case Failure.NotAShareGroup _ ->
                of(
                        409,
                        "group of another kind",
                        failure.detail(),
                        "use another name, or read as a consumer group: GET /api/v1/topics/{topic}/messages with group_id");
            case Failure.LockLost _ ->
                of(
                        409,
                        "lock lost",
                        failure.detail(),
                        "go on with other messages: unless this message is finished, it is delivered again; for long work, ask for more lock_ms, or renew in time");
            case Failure.NotUpgraded _ ->
                of(
                        409,
                        "cluster not upgraded",
                        failure.detail(),
                        "when all of them run the new release, type: millrace cluster upgrade");
            case Failure.NoSuchQueue _ ->
                of(404, "no such queue", failure.detail(), "GET /api/v1/queues lists the queues");
            case Failure.Conflict(var detail, var advice) -> of(409, "conflict", detail, advice);
            case Failure.NotUndoable _ ->
                of(
                        409,
                        "loss needs consent",
                        failure.detail(),
                        "try again later; or if the loss is meant, repeat the request with ?allow_loss=true");
            case Failure.OrderUnchosen growth ->
                of(
                        409,
                        "order needs a choice",
                        growth.detail(),
                        "keep the order (keep_order: true) with a multiple of the present partitions, or give it up (keep_order: false)");
            case Failure.OutOfRange(var detail, var advice) -> of(400, "invalid setting", detail, advice);
            case Failure.NoSuchUser _ -> of(404, "no such user", failure.detail(), "list them with: GET /api/v1/users");
            case Failure.NoSuchNode _ -> of(404, "no such node", failure.detail(), "GET /api/v1/nodes lists the nodes");
            case Failure.NoSuchSetting _ -> ofRefusal(new Failure.Refused(Errors.INVALID_CONFIG, failure.detail()));
            case Failure.SessionEnded _ -> of(401, "login required", failure.detail(), "log in again");
            case Failure.Stopping _ -> of(503, "stopping", failure.detail(), "ask another node");
            case Failure.TooManyGaps gaps -> of(409, "conflict", gaps.detail(), gaps.advice());
            case Failure.Fenced _ -> of(409, "conflict", failure.detail(), "what this one had committed remains");
            case Failure.TooManyWaiting _, Failure.TooManyMembers _, Failure.NoMemory _ ->
                of(503, "busy", failure.detail(), "retry later, or ask another node");
            case Failure.TooManyKeys _ ->
                of(
                        503,
                        "busy",
                        "too many requests have an %s at the moment".formatted(IDEMPOTENCY_KEY),
                        "write several messages with one request, or retry later");
            case Failure.OtherMessageRefused _ ->
                of(
                        424,
                        "other message refused",
                        failure.detail(),
                        "send this message again, without the refused message");
            case Failure.KeyReused _ ->
                of(
                        422,
                        "other messages",
                        "other messages were written with this " + IDEMPOTENCY_KEY,
                        "use a new one for each request, and the same one only to repeat it");
            case Failure.Unconfirmed(var detail, boolean hasKey) -> unanswered(detail, hasKey);
        };
    }

    /// The problem that an error of the cluster stands for; see [Failure.Refused#of].
    public static Problem of(Errors code, Optional<String> message, Subject subject) {
        return of(Failure.Refused.of(code, message, subject));
    }

    private static Problem ofRefusal(Failure.Refused refused) {
        var code = refused.code();
        var detail = refused.detail();
        return switch (code) {
            case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID ->
                new Problem(
                        404, "no such topic or partition", detail, "GET /api/v1/topics lists the topics", code.name());
            case GROUP_ID_NOT_FOUND -> new Problem(404, "no such group", detail, "", code.name());
            case TOPIC_AUTHORIZATION_FAILED,
                    GROUP_AUTHORIZATION_FAILED,
                    TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                    CLUSTER_AUTHORIZATION_FAILED -> missingRight(refused);
            case GROUP_SUBSCRIBED_TO_TOPIC ->
                new Problem(
                        409,
                        "conflict",
                        detail,
                        "stop the members that read the topic" + MEMBERS_OVER_HTTP,
                        code.name());
            case TOPIC_ALREADY_EXISTS ->
                new Problem(409, "conflict", detail, "PATCH changes its settings and adds partitions", code.name());
            case INVALID_REPLICATION_FACTOR ->
                new Problem(
                        400,
                        "too few nodes",
                        detail,
                        "each replica needs a node of its own; GET /api/v1/nodes lists them",
                        code.name());
            case INVALID_CONFIG ->
                new Problem(
                        400,
                        "invalid setting",
                        detail,
                        "docs/reference/configuration.md lists all settings",
                        code.name());
            case TOPIC_DELETION_DISABLED ->
                new Problem(409, "conflict", detail, "set delete.topic.enable=true on the nodes", code.name());
            case NON_EMPTY_GROUP ->
                new Problem(409, "group in use", detail, "stop them first" + MEMBERS_OVER_HTTP, code.name());
            case POLICY_VIOLATION -> new Problem(409, "conflict", detail, "", code.name());
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE ->
                new Problem(413, "too large", detail, "the topic's max.message.bytes is the limit", code.name());
            case SECURITY_DISABLED ->
                new Problem(400, "no access control", detail, "to turn it on: POST /api/v1/acls/enable", code.name());
            case DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, DELEGATION_TOKEN_OWNER_MISMATCH ->
                new Problem(
                        403,
                        "other login needed",
                        detail,
                        "log in as the owner, not with a token: curl --user NAME",
                        code.name());
            case DELEGATION_TOKEN_NOT_FOUND ->
                new Problem(404, "no such token", detail, "GET /api/v1/tokens lists the tokens", code.name());
            case THROTTLING_QUOTA_EXCEEDED -> new Problem(429, "quota exceeded", detail, "retry later", code.name());
            default -> ofOther(code, detail);
        };
    }

    private static Problem missingRight(Failure.Refused refused) {
        var right = refused.missingRight();
        Remedy remedy = right == null
                ? new Remedy.Advice(refused.hasAdvice() ? "" : MissingRight.GRANTED_WITH + "millrace acl allow")
                : new Remedy.Grant(right);
        return new Problem(
                403, "missing right", refused.summary(), remedy, refused.code().name());
    }

    private static Problem ofOther(Errors code, String detail) {
        if (code.exception() instanceof org.apache.kafka.common.errors.RetriableException)
            return new Problem(
                    503,
                    "not available now",
                    detail,
                    "retry later; if it lasts, GET /api/v1/cluster or /api/v1/storage says what to do",
                    code.name());
        boolean isInternal = code == Errors.UNKNOWN_SERVER_ERROR || code == Errors.KAFKA_STORAGE_ERROR;
        return isInternal
                ? new Problem(500, "internal error", detail, "the log of the node says why", code.name())
                : new Problem(400, "refused", detail, "", code.name());
    }

    /// The HTTP status.
    public int status() {
        return status;
    }

    /// The problem document.
    public void writeTo(JsonOutput out) {
        out.startObject()
                .field("type", "about:blank")
                .field("title", title)
                .field("status", status)
                .field("detail", String.valueOf(getMessage()));
        if (!remedy.text().isEmpty()) out.field("next", remedy.text());
        if (!code.isEmpty()) out.field("code", code);
        RemedyFields.write(remedy, out);
        extensions.forEach((name, tree) -> out.jsonField(name, Json.toJson(tree)));
        out.endObject();
    }
}
