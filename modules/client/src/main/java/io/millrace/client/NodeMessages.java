package io.millrace.client;

import io.millrace.model.access.MissingRight;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.balance.BalancePlan;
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

    /// A word of a shell command, as [MissingRight#quote] writes it.
    private static final String WORD = "((?:'[^']*+'|\\\\'|[^\\s'\\\\])++)";

    private static final Pattern GRANT = Pattern.compile("; " + MissingRight.GRANTED_WITH
            + "millrace acl allow %1$s ([a-z-]+) ([a-z-]+)(?: %1$s)?$".formatted(WORD));
    private static final Pattern QUOTED = Pattern.compile("'([^']*)'|\\\\(')");
    private static final Pattern SIZE_LIMIT = Pattern.compile("max\\.message\\.bytes of topic \\S+ is (\\d{1,10})");

    private NodeMessages() {}

    /// The refusal in a response. If the message ends with the command that grants a permission, the refusal has
    /// that permission as a value instead.
    static Failure.Refused refusal(Errors code, Subject subject, String message) {
        var grant = GRANT.matcher(message);
        var right = grant.find() ? rightIn(grant) : null;
        return new Failure.Refused(code, subject, right == null ? message : message.substring(0, grant.start()), right);
    }

    /// Null if this release does not know the operation or the type of resource.
    private static @Nullable MissingRight rightIn(MatchResult grant) {
        var operation = constant(Operation.values(), grant.group(2));
        var type = constant(ResourceType.values(), grant.group(3));
        if (operation == null || type == null) return null;
        var user = unquote(grant.group(1));
        var name = grant.group(4) == null ? ResourceType.CLUSTER_NAME : unquote(grant.group(4));
        var right = new MissingRight(user.indexOf(':') > 0 ? user : "User:" + user, operation, type, name);
        // the advice is printed from the value, and must not differ from what the node has sent
        return grant.group().equals("; " + new Remedy.Grant(right).text()) ? right : null;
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

    /// Whether a group has rebalanced because the session of a member has timed out.
    public static boolean isSessionTimeout(String reason) {
        return reason.contains("timed out");
    }

    /// Whether a replica cannot be moved only because its partition has no leader.
    public static boolean isMissingLeader(String obstacle) {
        return obstacle.contains(BalancePlan.NO_LEADER);
    }
}
