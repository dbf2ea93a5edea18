package io.millrace.client;

import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.balance.BalancePlan;
import io.millrace.model.metrics.ClientState;
import java.util.OptionalLong;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Reads the facts that nodes can only send as text, because their responses have no field for them.
///
/// No other class of the command line, the REST API or this module looks into a node's message. Nodes of earlier
/// releases send these messages too, so a new wording has to be read in addition to the old wording.
public final class NodeMessages {

    /// A word of a shell command, as [io.millrace.model.NameText#shellWord] writes it.
    private static final String WORD = "((?:'[^']*+'|\\\\'|[^\\s'\\\\])++)";

    private static final Pattern GRANT = Pattern.compile("; " + MissingRight.GRANTED_WITH
            + "millrace acl allow %1$s ([a-z-]+) ([a-z-]+)(?: %1$s)?$".formatted(WORD));
    private static final Pattern QUOTED = Pattern.compile("'([^']*)'|\\\\(')");
    private static final Pattern SIZE_LIMIT = Pattern.compile("max\\.message\\.bytes of topic \\S+ is (\\d{1,10})");

    private NodeMessages() {}

    /// The refusal in a response. If the message is that of a missing permission, the refusal has that permission
    /// as a value, in place of the command that grants it.
    static Failure.Refused refusal(Errors code, Subject subject, String message) {
        var grant = GRANT.matcher(message);
        var permission = grant.find() ? permissionIn(grant) : null;
        // The whole message must match, because the name of a refused resource can itself end like a command.
        return permission != null && message.equals(permission.message())
                ? new Failure.Refused(code, subject, permission.reason(), permission)
                : new Failure.Refused(code, subject, message, null);
    }

    /// Null if this release does not know the operation or the type of resource.
    private static @Nullable MissingRight permissionIn(MatchResult grant) {
        var operation = constant(Operation.values(), grant.group(2));
        var type = constant(ResourceType.values(), grant.group(3));
        if (operation == null || type == null) return null;
        var user = unquote(grant.group(1));
        var name = grant.group(4) == null ? ResourceType.CLUSTER_NAME : unquote(grant.group(4));
        return new MissingRight(user.indexOf(':') > 0 ? user : "User:" + user, operation, type, name);
    }

    private static <E extends Enum<E>> @Nullable E constant(E[] constants, String word) {
        for (var constant : constants) if (constant.name().replace('_', '-').equalsIgnoreCase(word)) return constant;
        return null;
    }

    private static String unquote(String word) {
        return QUOTED.matcher(word).replaceAll("$1$2");
    }

    /// Whether a refusal says what the user may do instead, or how the user gets a permission.
    static boolean hasAdvice(String reason) {
        return reason.contains("millrace acl allow") || reason.contains(MissingRight.OWN_PREFIX);
    }

    /// The size limit in the refusal of a batch that is too large. The limit depends on settings of the leader.
    public static OptionalLong maxBatchBytes(String message) {
        var limit = SIZE_LIMIT.matcher(message);
        return limit.find() ? OptionalLong.of(Long.parseLong(limit.group(1))) : OptionalLong.empty();
    }

    /// Whether the refusal of a change of quotas is about the quota with this name.
    public static boolean isAboutQuota(String message, String name) {
        return message.endsWith(" " + name);
    }

    /// Whether a share group was refused because the memory for its state is used up.
    public static boolean isShareStateFull(String message) {
        return message.equals(ClientState.SHARE_STATES_FULL);
    }

    /// Whether a node has sent Kafka's standard text for an error, and no explanation of its own.
    public static boolean isStandardText(Errors code, @Nullable String message) {
        return code.message().equals(message);
    }

    /// Whether a group has rebalanced because the session of a member has timed out.
    public static boolean isSessionTimeout(String reason) {
        return reason.contains("timed out");
    }

    /// Whether a replica cannot be moved only because its partition has no leader.
    public static boolean isMissingLeader(String obstacle) {
        return obstacle.contains(BalancePlan.NO_LEADER);
    }
}
