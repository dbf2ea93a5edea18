package io.millrace.config.startup;

import io.millrace.config.ConfigKey;
import io.millrace.config.PeerSettings;
import io.millrace.config.RemovedKafkaSettings;
import io.millrace.config.ServerSettings;
import io.millrace.config.SettingRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Turns the `server.properties` of a Kafka broker into settings for a node, and says what became of each line.
///
/// @param settings in the order of the file
/// @param problems why a node would not start with the taken settings; empty if it would
public record KafkaConfigImport(List<Setting> settings, List<StartupConfig.Problem> problems) {

    /// What became of a setting.
    public enum Outcome {

        /// It means the same here.
        TAKEN,

        /// Another name or value stands for it.
        CHANGED,

        /// It has no meaning here, and is left out.
        LEFT_OUT,

        /// Its value or name is wrong, or not supported, and it is left out.
        REFUSED;

        /// As users see it.
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /// A setting of the file.
    ///
    /// @param line        where it begins
    /// @param name        as it is written there
    /// @param outcome     what became of it
    /// @param newName     the name in the new file; empty if it is left out
    /// @param newValue    the value in the new file
    /// @param explanation the reason; empty if it was taken
    public record Setting(int line, String name, Outcome outcome, String newName, String newValue, String explanation) {

        private static Setting taken(PropertiesParser.Entry entry) {
            return new Setting(entry.line(), entry.name(), Outcome.TAKEN, entry.name(), entry.value(), "");
        }

        private static Setting changed(PropertiesParser.Entry entry, String newName, String newValue, String reason) {
            return new Setting(entry.line(), entry.name(), Outcome.CHANGED, newName, newValue, reason);
        }

        private static Setting omitted(PropertiesParser.Entry entry, Outcome outcome, String reason) {
            return new Setting(entry.line(), entry.name(), outcome, "", "", reason);
        }

        /// Whether the new file has it.
        public boolean isKept() {
            return !newName.isEmpty();
        }
    }

    /// What is added to the names of Kafka's data directories: a node refuses to open these.
    private static final String DIRECTORY_SUFFIX = "-millrace";

    public KafkaConfigImport {
        settings = List.copyOf(settings);
        problems = List.copyOf(problems);
    }

    /// @param fileName the name in error messages
    /// @param text     the content of the file
    public static KafkaConfigImport read(String fileName, String text) {
        var properties = PropertiesParser.parse(text);
        var problems = new ArrayList<StartupConfig.Problem>();
        for (var line : properties.invalidLines())
            problems.add(new StartupConfig.Problem(fileName + ":" + line.line(), "", line.message()));
        var settings =
                properties.entries().stream().map(KafkaConfigImport::convert).toList();
        var result = new StartupConfigReader()
                .addFile(fileName, propertiesOf(settings))
                .read((_, _, key) -> key);
        for (var problem : result.problems())
            if (!isReference(problem.setting(), settings)) problems.add(withLine(problem, fileName, settings));
        return new KafkaConfigImport(settings, problems);
    }

    private static Setting convert(PropertiesParser.Entry entry) {
        var name = entry.name();
        if (name.equals(ServerSettings.BROKER_ID.name()))
            return entry.value().trim().equals("-1")
                    ? Setting.omitted(entry, Outcome.LEFT_OUT, "a node gets its id when it joins")
                    : Setting.changed(entry, ServerSettings.NODE_ID.name(), entry.value(), "the newer name");
        if (name.equals(ServerSettings.LOG_DIRS.name()) || name.equals(ServerSettings.LOG_DIR.name()))
            return Setting.changed(
                    entry,
                    name,
                    newDirectories(entry.value()),
                    "Kafka's data stays where it is; copy topics with millrace link create");
        if (name.equals(PeerSettings.VOTERS.name()) || name.equals(PeerSettings.BOOTSTRAP_SERVERS.name()))
            return Setting.omitted(
                    entry, Outcome.LEFT_OUT, KafkaSettingNotes.of(name).orElseThrow());
        // the files of Kafka's brokers alone would give a cluster with one voter
        if (name.equals(ServerSettings.PROCESS_ROLES.name()))
            return Setting.omitted(
                    entry,
                    Outcome.LEFT_OUT,
                    "a node has both roles; for dedicated controllers see docs/operate/cluster.md");
        return switch (SettingRegistry.findForServer(name)) {
            case SettingRegistry.Known(var key) -> convertKnown(entry, key);
            case SettingRegistry.Accepted _ when ValueReferences.isProviderSetting(name) -> Setting.taken(entry);
            case SettingRegistry.Accepted accepted ->
                Setting.omitted(
                        entry, Outcome.LEFT_OUT, KafkaSettingNotes.of(name).orElse(accepted.reason()));
            case SettingRegistry.Unknown unknown -> convertUnknown(entry, unknown);
        };
    }

    private static Setting convertKnown(PropertiesParser.Entry entry, ConfigKey<?> key) {
        if (entry.value().contains("${")) return Setting.taken(entry);
        try {
            key.parse(key.plainText(entry.value()));
            return Setting.taken(entry);
        } catch (IllegalArgumentException e) {
            return Setting.omitted(entry, Outcome.REFUSED, String.valueOf(e.getMessage()));
        }
    }

    private static Setting convertUnknown(PropertiesParser.Entry entry, SettingRegistry.Unknown unknown) {
        var note = RemovedKafkaSettings.hintFor(entry.name()).or(() -> KafkaSettingNotes.of(entry.name()));
        return note.map(text -> Setting.omitted(entry, Outcome.LEFT_OUT, text))
                .orElseGet(() -> Setting.omitted(entry, Outcome.REFUSED, unknown.reason()));
    }

    private static String newDirectories(String value) {
        return List.of(value.split(",", -1)).stream()
                .map(String::trim)
                .filter(directory -> !directory.isEmpty())
                .map(directory -> directory.replaceFirst("/+$", "") + DIRECTORY_SUFFIX)
                .collect(Collectors.joining(","));
    }

    /// Whether the value is looked up when the node starts.
    private static boolean isReference(String name, List<Setting> settings) {
        return settings.stream()
                .anyMatch(setting ->
                        setting.newName().equals(name) && setting.newValue().contains("${"));
    }

    /// Names the line of the file that was read, not of the new one.
    private static StartupConfig.Problem withLine(
            StartupConfig.Problem problem, String fileName, List<Setting> settings) {
        return settings.stream()
                .filter(setting -> setting.newName().equals(problem.setting()))
                .findFirst()
                .map(setting -> new StartupConfig.Problem(
                        fileName + ":" + setting.line(), problem.setting(), problem.message()))
                .orElse(problem);
    }

    /// The kept settings as the text of a property file.
    public String properties() {
        return propertiesOf(settings);
    }

    private static String propertiesOf(List<Setting> settings) {
        return settings.stream()
                .filter(Setting::isKept)
                .map(setting -> setting.newName() + "=" + escape(setting.newValue()) + "\n")
                .collect(Collectors.joining());
    }

    /// So that the value is read back as it is.
    private static String escape(String value) {
        var escaped = value.replace("\\", "\\\\")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\t", "\\t")
                .replace("\f", "\\f");
        return escaped.startsWith(" ") ? "\\" + escaped : escaped;
    }
}
