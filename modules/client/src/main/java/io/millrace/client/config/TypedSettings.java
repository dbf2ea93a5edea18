package io.millrace.client.config;

import io.millrace.client.ClientException;
import io.millrace.client.plan.Plan;
import io.millrace.config.ImplausibleValues;
import io.millrace.config.SettingRegistry;
import io.millrace.config.SettingRegistry.Scope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Converts settings as people type them, such as `retention.ms=7d`, to the plain numbers of Kafka's protocol.
/// Nodes take no units there, so settings pass through here before they become part of a plan.
public final class TypedSettings {

    private TypedSettings() {}

    /// The same settings in the same order, with plain numbers for times and sizes. Null values stay.
    ///
    /// @throws ClientException as if the cluster had refused the value
    public static Map<String, @Nullable String> toPlain(
            ConfigResource.Type kind, String name, Map<String, ? extends @Nullable String> typed)
            throws ClientException {
        var plain = new LinkedHashMap<String, @Nullable String>();
        for (var setting : typed.keySet()) {
            var text = typed.get(setting);
            try {
                plain.put(setting, text == null ? null : SettingRegistry.plainText(scope(kind), setting, text));
            } catch (IllegalArgumentException e) {
                throw ClientException.refused(
                        Errors.INVALID_CONFIG,
                        Optional.ofNullable(e.getMessage()),
                        ChangeSettings.subjectOf(kind, name));
            }
        }
        return plain;
    }

    /// A plan without steps that warns of the values that seem to lack their unit. The costs of a change do not
    /// show those while a topic is still empty.
    public static Plan warnings(ConfigResource.Type kind, String name, Map<String, ? extends @Nullable String> typed) {
        var warnings = new ArrayList<String>();
        if (kind == ConfigResource.Type.TOPIC) warnings.addAll(ImplausibleValues.ofTopic(name, typed));
        if (kind == ConfigResource.Type.BROKER) {
            for (var setting : typed.keySet()) {
                var text = typed.get(setting);
                if (text != null) ImplausibleValues.ofServer(setting, text).ifPresent(warnings::add);
            }
        }
        return new Plan(List.of(), warnings);
    }

    private static Scope scope(ConfigResource.Type kind) {
        return switch (kind) {
            case TOPIC -> Scope.TOPIC;
            case GROUP -> Scope.GROUP;
            case CLIENT_METRICS -> Scope.CLIENT_METRICS;
            case BROKER, BROKER_LOGGER, UNKNOWN -> Scope.SERVER;
        };
    }
}
