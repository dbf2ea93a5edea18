package io.millrace.quorum;

import io.millrace.metadata.controller.ConfigSchema;
import io.millrace.metadata.image.ConfigResource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Accepts every setting.
record PermissiveConfigSchema() implements ConfigSchema {

    @Override
    public Optional<ConfigError> validate(ConfigResource of, Map<String, String> settings, Set<String> changed) {
        return Optional.empty();
    }

    @Override
    public boolean isList(ConfigResource.Kind kind, String name) {
        return false;
    }

    @Override
    public String defaultText(ConfigResource.Kind kind, String name) {
        return "";
    }
}
