package io.millrace.broker.group;

import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.model.Clock;
import io.millrace.model.NameText;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs which limit a group has reached, since the responses of the classic protocol have no field for that. All
/// event loops share this object, and its lock guards the state.
final class GroupLimitLog {

    private static final Logger LOG = LoggerFactory.getLogger(GroupLimitLog.class);

    /// Refused members try again, so a group is named once in this time.
    private static final long INTERVAL_NS = Duration.ofMinutes(1).toNanos();

    /// Further groups are not named within [#INTERVAL_NS].
    private static final int MAX_GROUPS = 100;

    private static final int MAX_NAME_CHARS = 300;

    private final Clock clock;
    private final SequencedMap<String, Long> loggedNs = new LinkedHashMap<>();

    GroupLimitLog(Clock clock) {
        this.clock = clock;
    }

    /// Returns `response`.
    GroupResponse onResponse(String group, GroupResponse response) {
        if (response instanceof GroupResponse.Refused(var code, var reason)) onRefusal(group, code, reason);
        if (response instanceof GroupResponse.JoinRefused(var code, var _, var reason)) onRefusal(group, code, reason);
        return response;
    }

    private void onRefusal(String group, Errors code, @Nullable String reason) {
        if (reason == null || (code != Errors.GROUP_MAX_SIZE_REACHED && code != Errors.POLICY_VIOLATION)) return;
        var name = NameText.printable(group, MAX_NAME_CHARS);
        if (isDue(name)) LOG.warn("group {}: refused with {}: {}", name, code, reason);
    }

    private synchronized boolean isDue(String group) {
        long nowNs = clock.monotonicNs();
        while (!loggedNs.isEmpty() && nowNs - loggedNs.firstEntry().getValue() >= INTERVAL_NS)
            loggedNs.pollFirstEntry();
        return loggedNs.size() < MAX_GROUPS && loggedNs.putIfAbsent(group, nowNs) == null;
    }
}
