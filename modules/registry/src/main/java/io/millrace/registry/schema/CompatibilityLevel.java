package io.millrace.registry.schema;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Which changes of a subject's schema are allowed.
public enum CompatibilityLevel {
    NONE(false, false, false),
    BACKWARD(true, false, false),
    BACKWARD_TRANSITIVE(true, false, true),
    FORWARD(false, true, false),
    FORWARD_TRANSITIVE(false, true, true),
    FULL(true, true, false),
    FULL_TRANSITIVE(true, true, true);

    private final boolean readsOldData;
    private final boolean isReadByOldSchemas;
    private final boolean isTransitive;

    CompatibilityLevel(boolean readsOldData, boolean isReadByOldSchemas, boolean isTransitive) {
        this.readsOldData = readsOldData;
        this.isReadByOldSchemas = isReadByOldSchemas;
        this.isTransitive = isTransitive;
    }

    /// Whether a new schema must read data of earlier versions.
    public boolean readsOldData() {
        return readsOldData;
    }

    /// Whether earlier versions must read data of a new schema.
    public boolean isReadByOldSchemas() {
        return isReadByOldSchemas;
    }

    /// Whether all earlier versions count, and not only the latest.
    public boolean isTransitive() {
        return isTransitive;
    }

    /// The level with this name in upper or lower case; null if there is none.
    public static @Nullable CompatibilityLevel named(String name) {
        String upper = name.toUpperCase(Locale.ROOT);
        for (var level : values()) if (level.name().equals(upper)) return level;
        return null;
    }
}
