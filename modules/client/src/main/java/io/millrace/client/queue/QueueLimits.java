package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.config.ChangeSettings;
import io.millrace.config.ConfigKey;
import io.millrace.config.GroupSettingRanges;
import io.millrace.config.GroupSettings;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/// Checks the settings of a queue's group before anything is changed, and says which limit of the server to raise.
final class QueueLimits {

    private static final long MAX_RETRIES = GroupSettingRanges.MAX_DELIVERIES - 1;

    private static final long MIN_LOCK_MS = 1_000;
    private static final long MAX_LOCK_MS = GroupSettingRanges.MAX_LOCK_MS;

    /// Every server allows this value, so a refused value is either above or below its range.
    private static final long USUAL_DELIVERIES = 5;

    private static final long USUAL_LOCK_MS = 30_000;

    private QueueLimits() {}

    /// @throws ClientException if the cluster would refuse the settings
    static void check(RequestSender kafka, ResourceConfig group, QueueSettings wanted)
            throws IOException, InterruptedException {
        var retries = wanted.retries();
        if (retries != null) {
            if (retries < 1 || retries > MAX_RETRIES)
                throw outOfRange(
                        "a queue has 1 to %d retries, not %d".formatted(MAX_RETRIES, retries),
                        retries < 1
                                ? "a record that a worker rejects is not retried"
                                : "to keep trying for longer, choose a longer backoff");
            var what = "%d retries are %d deliveries".formatted(retries, retries + 1);
            checkRange(
                    kafka, group, new Value(GroupSettings.SHARE_DELIVERY_LIMIT, retries + 1, USUAL_DELIVERIES), what);
        }
        var lockMs = wanted.lockMs();
        if (lockMs != null) {
            if (lockMs < MIN_LOCK_MS || lockMs > MAX_LOCK_MS)
                throw outOfRange(
                        "the lock time is between a second and 12 hours, not %d ms".formatted(lockMs),
                        "a worker that needs longer renews its lock");
            var lockTime = new Value(GroupSettings.SHARE_LOCK_MS, lockMs, USUAL_LOCK_MS);
            checkRange(kafka, group, lockTime, "the lock time is %d ms".formatted(lockMs));
        }
        var backoffMs = wanted.backoffMs() != null ? wanted.backoffMs() : group.number(GroupSettings.SHARE_BACKOFF);
        var maxBackoffMs = wanted.maxBackoffMs();
        if (backoffMs != null && maxBackoffMs != null && maxBackoffMs < backoffMs)
            throw outOfRange(
                    "the longest backoff is shorter than the first, which is %d ms".formatted(backoffMs),
                    "raise it, or choose a shorter first backoff");
    }

    private record Value(ConfigKey<?> key, long wanted, long usual) {}

    private static void checkRange(RequestSender kafka, ResourceConfig group, Value value, String what)
            throws IOException, InterruptedException {
        var setting = value.key().name();
        var changes = Map.of(setting, Long.toString(value.wanted()), GroupSettings.SHARE_BACKOFF.name(), "0");
        var response = new ChangeSettings(group.kind(), group.name(), changes).send(kafka, true);
        if (response.errorCode() != Errors.INVALID_CONFIG.code()) return;
        var range = GroupSettingRanges.ALL.stream()
                .filter(each -> each.setting().equals(setting))
                .findFirst()
                .orElseThrow();
        var limit = Objects.requireNonNull(value.wanted() > value.usual() ? range.max() : range.min());
        throw outOfRange(
                "%s, but %s".formatted(what, response.errorMessage()),
                "choose a value in that range, or start the nodes with --set %s=%d"
                        .formatted(limit.name(), value.wanted()));
    }

    private static ClientException outOfRange(String detail, String advice) {
        return new ClientException(new Failure.OutOfRange(detail, advice));
    }
}
