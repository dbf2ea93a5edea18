package io.millrace.metadata.controller;

import io.millrace.config.ConfigValues;
import io.millrace.config.DerivedDefaults;
import io.millrace.config.LayeredServerConfig;
import io.millrace.config.SettingRegistry;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/// Defines which settings a resource can have, and which values are valid.
public interface ConfigSchema {

    /// The error code and message of an invalid setting.
    record ConfigError(Errors code, String message) {}

    /// Why a change of the settings of a resource is not valid, with the name of the invalid setting; empty when
    /// it is valid. Stored settings that do not change are not validated: an earlier release may have accepted
    /// them, and they must not prevent other changes.
    ///
    /// @param settings all settings that the resource would have
    /// @param changed  the names of those that are new, different or removed
    Optional<ConfigError> validate(ConfigResource resource, Map<String, String> settings, Set<String> changed);

    /// The same for a resource that has no settings yet.
    default Optional<ConfigError> validate(ConfigResource resource, Map<String, String> settings) {
        return validate(resource, settings, settings.keySet());
    }

    /// The settings that the controller's node was started with.
    default ConfigValues server() {
        return ConfigValues.EMPTY;
    }

    /// Whether the setting is a list, which supports APPEND and SUBTRACT.
    boolean isList(ConfigResource.Kind kind, String name);

    /// The text of a value as it is stored: without blanks around it, and with `true` for `TRUE`.
    default String canonicalText(ConfigResource.Kind kind, String name, String value) {
        return value;
    }

    /// The default of a setting as text; empty when there is none.
    String defaultText(ConfigResource.Kind kind, String name);

    /// The settings from which topics inherit, as far as the controller knows them.
    ///
    /// @param startup see [#server]
    static LayeredServerConfig serverConfig(ClusterImage image, ConfigValues startup) {
        var ofCluster = withoutInvalid(image.config(ConfigResource.ALL_BROKERS));
        return new LayeredServerConfig(Map.of(), ofCluster, startup.texts(), DerivedDefaults.HostResources.SMALLEST);
    }

    /// Server settings without the values that an earlier release has stored and this release cannot use.
    static Map<String, String> withoutInvalid(Map<String, String> settings) {
        var valid = new TreeMap<>(settings);
        valid.entrySet().removeIf(setting -> !SettingRegistry.isValid(setting.getKey(), setting.getValue()));
        return valid;
    }
}
