package io.millrace.quorum;

import io.millrace.metadata.command.AccessCommand.AlterQuotas;
import io.millrace.metadata.command.AccessCommand.AlterScramCredentials;
import io.millrace.metadata.command.AccessCommand.CreateAcls;
import io.millrace.metadata.command.AccessCommand.QuotaChange;
import io.millrace.metadata.command.ConfigCommand;
import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ScramCredential;
import io.millrace.metadata.image.ScramUser;
import io.millrace.metadata.image.SettingsMemory;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.metrics.MemoryAccount;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Refuses further settings, quotas, users and ACLs for which the [MemoryAccount] has no room. Every node has all
/// of them, so the node that gets the request takes itself as typical. What adds nothing is never refused.
final class SettingsHeapCheck {

    private static final int HEAP_DIVISOR = 2;

    /// A change up to this size may use a reserve, so that an operator can still set a retention or add a user.
    private static final int MAX_SMALL_BYTES = 4 << 10;

    private static final int RESERVE_DIVISOR = 32;

    /// A new password may have a longer salt than the old password, and must always be possible.
    private static final int MAX_SALT_GROWTH_BYTES = 512;

    private SettingsHeapCheck() {}

    /// Null if the command fits.
    static @Nullable Refused refusal(ControllerCommand command, ClusterImage image, MemoryAccount memory) {
        long bytes = memory.heapBytes() == 0 ? 0 : addedBytes(command, image);
        long usedBytes = image.settingsBytes();
        if (bytes <= 0) return null;
        long maxBytes = memory.heapBytes() / HEAP_DIVISOR;
        long reserveBytes = bytes <= MAX_SMALL_BYTES ? maxBytes / RESERVE_DIVISOR : 0;
        if (usedBytes + bytes <= maxBytes + reserveBytes && memory.admits(usedBytes, bytes - reserveBytes)) return null;
        return new Refused(
                Errors.POLICY_VIOLATION,
                "There is no memory for further settings, quotas, users or ACLs. Delete those that are unused, or give all"
                        + " nodes a larger heap (MILLRACE_JVM_OPTS=-Xmx...).");
    }

    private static long addedBytes(ControllerCommand command, ClusterImage image) {
        var access = image.accessControl();
        return switch (command) {
            case CreateAcls(var acls) ->
                acls.stream()
                        .mapToLong(each -> SettingsMemory.ofAcl(each.acl()))
                        .sum();
            case AlterScramCredentials(var changes) ->
                changes.stream()
                        .mapToLong(change -> passwordBytes(change.user(), change.credential())
                                - passwordBytes(
                                        change.user(), access.scramCredentials().get(change.user())))
                        .filter(bytes -> bytes > MAX_SALT_GROWTH_BYTES)
                        .sum();
            case AlterQuotas(var changes, var _) ->
                changes.stream()
                        .mapToLong(
                                change -> addedBytes(change, access.quotas().getOrDefault(change.entity(), Map.of())))
                        .sum();
            case AlterConfigs(var resources, var _) ->
                resources.stream()
                        .mapToLong(edits -> addedBytes(edits, image.config(edits.resource())))
                        .sum();
            case CreateTopics(var topics, var _, var _, var _) ->
                topics.stream()
                        .filter(topic -> !TopicNameRules.isInternal(topic.name()))
                        .mapToLong(SettingsHeapCheck::addedBytes)
                        .sum();
            default -> 0;
        };
    }

    private static long addedBytes(QuotaChange change, Map<String, Double> stored) {
        return SettingsMemory.ofLimit(change.entity())
                * change.edits().stream()
                        .filter(edit -> edit.limit() != null && !stored.containsKey(edit.name()))
                        .count();
    }

    private static long addedBytes(NewTopic topic) {
        var settings = new HashMap<String, String>();
        for (var entry : topic.configs()) settings.put(entry.name(), String.valueOf(entry.value()));
        return SettingsMemory.ofSettings(topic.name(), settings);
    }

    private static long passwordBytes(ScramUser user, @Nullable ScramCredential credential) {
        return credential == null ? 0 : SettingsMemory.ofPassword(user, credential);
    }

    private static long addedBytes(ConfigEdits edits, Map<String, String> stored) {
        var changed = new HashMap<>(stored);
        for (var edit : edits.edits()) {
            var value = edit.value();
            if (value == null || edit.op() == ConfigCommand.Op.DELETE) changed.remove(edit.name());
            else if (edit.op() == ConfigCommand.Op.APPEND) changed.merge(edit.name(), value, String::concat);
            else if (edit.op() == ConfigCommand.Op.SET) changed.put(edit.name(), value);
        }
        var name = edits.resource().name();
        return SettingsMemory.ofSettings(name, changed) - SettingsMemory.ofSettings(name, stored);
    }
}
