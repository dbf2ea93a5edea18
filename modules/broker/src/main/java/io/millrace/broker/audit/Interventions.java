package io.millrace.broker.audit;

import io.millrace.config.DeadLetterSettings;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.wire.PrivateTag;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/// Recognises an administrator's requests in the APIs that applications use all the time.
///
/// These requests say that they are an administrator's, by a tag, a reason or the client id. A reset of offsets that
/// says nothing of the kind is found by [io.millrace.request.OutsideCommits].
public final class Interventions {

    /// Such as `adminclient-1` or `kafka-ui-admin-17-1`, but not `consumer-admin-1` or `admin-portal`.
    private static final Pattern ADMIN = Pattern.compile("(?!consumer-|producer-).*admin(-?client)?[-0-9]*");

    private Interventions() {}

    static boolean includes(ApiMessage request, String clientId) {
        return switch (request) {
            case OffsetCommitRequestData commit -> isReset(commit, clientId);
            case LeaveGroupRequestData leave ->
                leave.members().stream()
                        .anyMatch(member -> member.reason() != null
                                && (isAdmin(clientId)
                                        || member.reason().matches("member was removed by an admin|removed with .*")));
            // fences a producer, or begins a redrive
            case InitProducerIdRequestData init ->
                init.transactionalId() != null
                        && (isAdmin(clientId)
                                || clientId.equals(ClientIdentity.COMMAND_LINE_ID)
                                || init.transactionalId().endsWith(DeadLetterSettings.REDRIVE_SUFFIX));
            default -> false;
        };
    }

    /// Whether a commit says that it is an administrator's reset of offsets.
    public static boolean isReset(OffsetCommitRequestData commit, String clientId) {
        return commit.memberId().isEmpty() && (isAdmin(clientId) || PrivateTag.OFFSET_RESET.isIn(commit));
    }

    private static boolean isAdmin(String clientId) {
        return clientId.contains("admin") && ADMIN.matcher(clientId).matches();
    }
}
