package io.millrace.registry.rest;

import io.millrace.json.JsonObjectBuilder;
import io.millrace.json.JsonValue;
import io.millrace.json.JsonValue.JsonObject;
import io.millrace.registry.rest.RegistryAccess.Action;
import io.millrace.registry.schema.CompatibilityLevel;
import io.millrace.registry.state.RegistryConfig;
import io.millrace.registry.state.RegistryError;
import io.millrace.registry.state.RegistryMode;
import io.millrace.registry.state.RegistryRules;
import io.millrace.registry.state.SubjectName;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;

/// `/config` and `/mode`: settings of everything, of a context, or of a subject.
final class SettingRoutes {

    private final RegistryRules rules;

    SettingRoutes(RegistryRules rules) {
        this.rules = rules;
    }

    List<Route> routes() {
        return List.of(
                Route.of("GET", "config", this::getConfig),
                Route.of("GET", "config/{subject}", this::getConfig),
                Route.of("PUT", "config", RegistryConfig::of, this::putConfig),
                Route.of("PUT", "config/{subject}", RegistryConfig::of, this::putConfig),
                Route.of("DELETE", "config", this::deleteConfig),
                Route.of("DELETE", "config/{subject}", this::deleteConfig),
                Route.of("GET", "mode", this::getMode),
                Route.of("GET", "mode/{subject}", this::getMode),
                Route.of("PUT", "mode", SettingRoutes::modeName, this::putMode),
                Route.of("PUT", "mode/{subject}", SettingRoutes::modeName, this::putMode),
                Route.of("DELETE", "mode", this::deleteMode),
                Route.of("DELETE", "mode/{subject}", this::deleteMode));
    }

    /// Empty if it is missing.
    private static String modeName(JsonObject body) {
        String name = body.string("mode");
        return name == null ? "" : name;
    }

    /// To a client whose URL ends with a context, the settings without a subject are the global ones.
    private static boolean inherits(Call call) {
        return call.flag("defaultToGlobal")
                || (!call.variables().containsKey("subject") && !call.subject().isEmpty());
    }

    private RegistryReply getConfig(Call call) {
        String subject = call.subject();
        var state = rules.state();
        var config = inherits(call) ? state.configInScope(subject) : state.config(subject);
        return config == null
                ? RegistryReply.refusal(
                        RegistryError.NO_SUBJECT_CONFIG,
                        "Subject '" + subject + "' does not have subject-level compatibility configured. Add "
                                + "?defaultToGlobal=true to see what applies to it.")
                : RegistryReply.of(config.fields());
    }

    private RegistryReply putConfig(Call call, RegistryConfig changes) {
        String subject = call.subject();
        if (!SubjectName.parse(subject).isValidForSettings()) return invalidSubject(subject);
        String alias = changes.alias();
        String target = alias == null ? null : SubjectName.parse(subject).resolve(alias);
        if (target != null && !call.access().allows(Action.READ, target))
            return RegistryReply.forbidden(Action.READ, target);
        if (!changes.hasValidPolicy()) {
            return RegistryReply.refusal(
                    RegistryError.INVALID_COMPATIBILITY_LEVEL,
                    "There is no such compatibility policy. Use STRICT or LENIENT.");
        }
        return changes.hasValidLevel()
                ? RegistryReply.of(rules.settings().changeConfig(subject, changes), RegistryConfig::toRequest)
                : RegistryReply.refusal(
                        RegistryError.INVALID_COMPATIBILITY_LEVEL,
                        "There is no such compatibility level. Use one of "
                                + Arrays.toString(CompatibilityLevel.values()) + ".");
    }

    private RegistryReply deleteConfig(Call call) {
        return RegistryReply.of(rules.settings().deleteConfig(call.subject()), RegistryConfig::fields);
    }

    private RegistryReply getMode(Call call) {
        String subject = call.subject();
        var state = rules.state();
        var mode = inherits(call) ? state.modeInScope(subject) : state.mode(subject);
        return mode == null
                ? RegistryReply.refusal(
                        RegistryError.NO_SUBJECT_MODE,
                        "Subject '" + subject + "' does not have subject-level mode configured. Add "
                                + "?defaultToGlobal=true to see what applies to it.")
                : RegistryReply.of(render(mode));
    }

    private RegistryReply putMode(Call call, String name) {
        String subject = call.subject();
        if (!SubjectName.parse(subject).isValidForSettings()) return invalidSubject(subject);
        var mode = RegistryMode.named(name);
        if (mode == RegistryMode.IMPORT && !call.access().allows(Action.CHANGE, "")) {
            return RegistryReply.refusal(
                    RegistryError.FORBIDDEN,
                    "In the mode IMPORT, schemas take ids that all subjects share. So it needs permission to change "
                            + "everything.");
        }
        var settable = EnumSet.complementOf(EnumSet.of(RegistryMode.FORWARD));
        return mode == null || !settable.contains(mode)
                ? RegistryReply.refusal(
                        RegistryError.INVALID_MODE, "'" + name + "' is not a mode. Use one of " + settable + ".")
                : RegistryReply.of(
                        rules.settings().changeMode(subject, mode, call.flag("force")), SettingRoutes::render);
    }

    private RegistryReply deleteMode(Call call) {
        return RegistryReply.of(
                rules.settings().deleteMode(call.subject(), call.flag("recursive")), SettingRoutes::render);
    }

    private static JsonValue render(RegistryMode mode) {
        return new JsonObjectBuilder().put("mode", mode.name()).build();
    }

    private static RegistryReply invalidSubject(String subject) {
        return RegistryReply.refusal(
                RegistryError.INVALID_SUBJECT, "'" + subject + "' is not a valid name for a subject.");
    }
}
