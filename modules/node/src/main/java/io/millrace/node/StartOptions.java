package io.millrace.node;

import io.millrace.client.storage.BackupTime;
import io.millrace.config.AccessSettings;
import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigValues;
import io.millrace.config.HostPort;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.config.SaslSettings;
import io.millrace.config.ServerSettings;
import io.millrace.config.SpellingSuggestion;
import io.millrace.config.TlsSettings;
import io.millrace.config.TopicDefaults;
import io.millrace.config.startup.StartupConfig;
import io.millrace.config.startup.StartupConfigReader;
import io.millrace.node.cluster.JoinOptions;
import io.millrace.node.restore.RestoreOptions;
import io.millrace.node.startup.Administrator;
import io.millrace.node.startup.KafkaConfigProviders;
import io.millrace.node.startup.SettingsFile;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.SystemClock;
import io.millrace.node.tls.OwnCertificate;
import io.millrace.rpc.ClusterKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parsed command line of `millrace start`. Most options are abbreviations for a setting.
///
/// @param files        the files given with `--config`, in order
/// @param assignments  the settings given with `--set`, in order
/// @param otherOptions the values of the other options, by option
public record StartOptions(List<Path> files, List<String> assignments, Map<String, String> otherOptions) {

    private static final String CONFIG = "--config";
    private static final String SET = "--set";
    private static final String DATA = "--data";
    private static final String LISTEN = "--listen";
    static final String INSECURE = "--insecure";
    private static final String ADVERTISE = "--advertise";
    private static final String JOIN = "--join";
    private static final String NEW_CLUSTER = "--new-cluster";
    private static final String TOKEN = "--token";
    private static final String RESTORE_FROM = "--restore-from";
    private static final String READ_ONLY = "--read-only";
    private static final String TAKE_OVER = "--take-over";
    private static final String AT = "--at";
    private static final String DRY_RUN = "--dry-run";
    private static final String JSON = "--json";
    private static final String VERBOSE = "--verbose";
    private static final List<String> WITHOUT_SETTING =
            List.of(CONFIG, SET, JOIN, TOKEN, NEW_CLUSTER, TAKE_OVER, AT, DRY_RUN, JSON, VERBOSE);
    static final String CONTAINER = "--container";
    static final String OBJECT_STORE = "--object-store";

    /// The listener of `--listen` and `--advertise`. Without `--insecure`, other machines can only reach the
    /// second.
    static final String OPEN = "PLAINTEXT";
    static final String WITH_LOGIN = "SASL_SSL";

    /// Over TLS, PLAIN is as good as SCRAM, which many installed versions of librdkafka cannot use.
    static final String DEFAULT_MECHANISMS = SaslSettings.MECHANISMS.defaultText() + "," + SaslSettings.PLAIN;

    /// The environment variable for the token: unlike an option, it is not visible in the process list.
    private static final String TOKEN_VARIABLE = "MILLRACE_TOKEN";

    /// The setting that an option stands for, and a format for the setting's value.
    private record SettingFormat(String setting, String value) {}

    private static final Map<String, SettingFormat> SETTINGS_BY_OPTION = Map.of(
            DATA,
            new SettingFormat("log.dirs", "%s"),
            LISTEN,
            new SettingFormat("listeners", OPEN + "://%s"),
            ADVERTISE,
            new SettingFormat("advertised.listeners", OPEN + "://%s"),
            "--http",
            new SettingFormat("http.listen", "%s"),
            "--cluster",
            new SettingFormat("cluster.listen", "%s"),
            "--rack",
            new SettingFormat("broker.rack", "%s"),
            OBJECT_STORE,
            new SettingFormat(ObjectStoreSettings.URL.name(), "%s"),
            RESTORE_FROM,
            new SettingFormat(ObjectStoreSettings.URL.name(), "%s"),
            READ_ONLY,
            new SettingFormat(ObjectStoreSettings.READ_ONLY.name(), "true"),
            INSECURE,
            new SettingFormat("insecure.ok", "true"));

    static final String HELP = """
            Usage: millrace start [--join HOST:PORT --token TOKEN] [--data DIR] [--listen HOST:PORT]
                                  [--advertise HOST:PORT] [--cluster HOST:PORT] [--http HOST:PORT] [--rack RACK]
                                  [--config FILE]... [--set KEY=VALUE]... [--insecure] [--new-cluster]
                                  [--object-store URL | --restore-from URL [--read-only | --take-over ID]]
                                  [--at TIME] [--dry-run [--json]] [--verbose]
            Start a node: broker and metadata quorum in one process. The first node starts a new cluster; `millrace
            cluster invite` prints the command that adds another.

              --join HOST:PORT       Join the cluster of this node; give its address for other nodes (port 9093).
              --token TOKEN          The cluster's key, for a node's first start. Or set MILLRACE_TOKEN.

              --new-cluster          With a token: this is the first node, and --join is left out on purpose.
              --data DIR             Where data is kept (default: ./data).
              --listen HOST:PORT     Where Kafka clients connect (default: 127.0.0.1:9092). Port 0: any free port.
                                     If other machines can connect there, clients log in over TLS: the first
                                     start creates an administrator, and says how.
              --advertise HOST:PORT  The address advertised to clients, if it differs from --listen.
              --cluster HOST:PORT    Where other nodes connect (default: host of --listen, port of --listen + 1).
              --rack RACK            The rack of this node; replicas of a partition are spread over racks.
              --http HOST:PORT       Where health, metrics and the REST API are (default: 127.0.0.1:9644), or 'off'.
              --object-store URL     Keep older records and backups in s3://BUCKET/PREFIX, in
                                     azure://ACCOUNT/CONTAINER/PREFIX, or in the folder file:///PATH.
                                     The same on all nodes; see docs/operate/object-storage.md.
              --restore-from URL     As --object-store, but a first node without data begins with the newest
                                     backup there, and takes the store over; see docs/operate/restore.md.
              --at TIME              Restore the last backup until then, such as 2026-12-24T18:00:00Z or -2h.
              --dry-run              Print the report of the restore, and change nothing. With --json, as JSON.
              --take-over ID         Restore at once, even if the cluster with this id still uses the store.
              --read-only            Leave the store to its cluster: only follow its backups, and serve consumers.
              --config FILE          A settings file, like Kafka's server.properties. May be repeated; the last wins.
              --set KEY=VALUE        One setting. May be repeated.
              --insecure             No TLS and no logins: everybody who can connect may do everything.
              --verbose              Show the whole log on a terminal, and not only warnings.
              --container            The default command of the image: read KAFKA_* variables instead of
                                     options; see docs/start/containers.md.
              --help                 Show this.

            Settings have Kafka's names; docs/reference/configuration.md lists them.
            Options override --set, and --set files.

            Exit codes:
              1    the node could not start; a message says why
              2    the command line or a setting is wrong
              69   the launcher found no JDK, or could not build
              130  stopped by Ctrl-C, after an orderly shutdown
              143  stopped by SIGTERM, after an orderly shutdown
            """;

    /// Options of Kafka's start script, and what to use instead.
    private static final Map<String, String> KAFKA_OPTION_HINTS = Map.of(
            "--override", "use --set KEY=VALUE instead.",
            "-daemon", "the node runs in the foreground; to run it in the background, use a service manager or &.");

    /// @throws StartupException when an argument is wrong; the message says what is expected
    public static StartOptions parse(List<String> arguments) throws StartupException {
        var options = new StartOptions(new ArrayList<>(), new ArrayList<>(), new LinkedHashMap<>());
        for (var remaining = arguments.iterator(); remaining.hasNext(); ) {
            var argument = remaining.next();
            int equals = argument.startsWith("--") ? argument.indexOf('=') : -1;
            var option = equals < 0 ? argument : argument.substring(0, equals);
            if (!isKnown(option)) throw unknownOption(ConfigKey.withoutCredentials(argument), option);
            var value = equals < 0 ? null : argument.substring(equals + 1);
            if (List.of(INSECURE, NEW_CLUSTER, READ_ONLY, DRY_RUN, JSON, VERBOSE)
                    .contains(option)) options.addSwitch(option, value);
            else options.add(option, value == null ? requiredValue(option, remaining) : value);
        }
        if (options.otherOptions.containsKey(DATA) && options.hasSeveralLogDirs())
            throw StartupException.usage(
                    "--data and log.dirs exclude each other: the first of log.dirs is the data directory");
        options.checkStoreOptions();
        return options;
    }

    private void checkStoreOptions() throws StartupException {
        var restored = otherOptions.get(RESTORE_FROM);
        if (restored != null && !restored.equals(otherOptions.getOrDefault(OBJECT_STORE, restored)))
            throw usageError("--restore-from also sets --object-store;");
        if (restored != null) otherOptions.remove(OBJECT_STORE);
        for (var option : List.of(TAKE_OVER, AT, DRY_RUN))
            if (otherOptions.containsKey(option) && restored == null)
                throw usageError(option + " needs --restore-from;");
        for (var option : List.of(TAKE_OVER, AT))
            if (otherOptions.containsKey(option) && otherOptions.containsKey(READ_ONLY))
                throw usageError(option + " and --read-only exclude each other;");
        if (isJson() && !isDryRun()) throw usageError("--json needs --dry-run;");
    }

    /// The options for a restore.
    RestoreOptions restoreOptions() throws StartupException {
        var at = otherOptions.get(AT);
        try {
            return new RestoreOptions(
                    otherOptions.containsKey(RESTORE_FROM),
                    otherOptions.getOrDefault(TAKE_OVER, ""),
                    at == null ? null : BackupTime.parse(at, new SystemClock().wallMs()));
        } catch (IllegalArgumentException e) {
            throw StartupException.usage("--at " + e.getMessage(), e);
        }
    }

    boolean isDryRun() {
        return otherOptions.containsKey(DRY_RUN);
    }

    boolean isVerbose() {
        return otherOptions.containsKey(VERBOSE);
    }

    boolean isJson() {
        return otherOptions.containsKey(JSON);
    }

    /// Whether `--set` names several log directories. `--data` would discard all of them. Those in a file it
    /// overrides, like any other setting there.
    private boolean hasSeveralLogDirs() {
        return assignments.stream()
                .map(assignment -> assignment.split("=", 2))
                .anyMatch(parts -> parts.length == 2
                        && parts[1].contains(",")
                        && List.of(ServerSettings.LOG_DIRS.name(), ServerSettings.LOG_DIR.name())
                                .contains(parts[0].trim()));
    }

    private static String requiredValue(String option, Iterator<String> remaining) throws StartupException {
        var value = remaining.hasNext() ? remaining.next() : "";
        if (value.isEmpty() || isKnown(value)) throw usageError(option + " needs a value;");
        return value;
    }

    /// The settings of all files and options, validated.
    ///
    /// If other machines can reach `--listen`, clients have to log in over TLS, unless `--insecure` or the
    /// settings for its listener permit something else.
    StartupConfig settings() throws StartupException {
        var reader = reader(OPEN);
        var settings = reader.read(new KafkaConfigProviders());
        if (!settings.problems().isEmpty() && isExposed(settings.values())) {
            reader = reader(WITH_LOGIN);
            replaceListener(reader, settings.values());
            addDefaultsWithLogin(reader, settings.values());
            settings = reader.read(new KafkaConfigProviders());
        }
        if (settings.problems().isEmpty() && settings.values().get(ObjectStoreSettings.READ_ONLY)) {
            addReadOnlyDefaults(reader, settings.values());
            settings = reader.read(new KafkaConfigProviders());
        }
        if (settings.problems().isEmpty()) return settings;
        throw StartupException.ofSettings(settings.problems());
    }

    /// @param listener the name of the listener that `--listen` opens
    private StartupConfigReader reader(String listener) throws StartupException {
        var reader = new StartupConfigReader();
        for (var file : files) reader.addFile(file.toString(), SettingsFile.read(file));
        reader.addAssignments(assignments);
        SETTINGS_BY_OPTION.forEach((option, format) -> {
            var value = otherOptions.get(option);
            if (value != null)
                reader.addFlag(
                        option,
                        format.setting(),
                        format.value().replace(OPEN, listener).formatted(value));
        });
        return reader;
    }

    private boolean isExposed(ConfigValues values) {
        var address = otherOptions.get(LISTEN);
        if (address == null || values.get(ServerSettings.INSECURE_OK)) return false;
        try {
            return !HostPort.parse(address).isLoopback();
        } catch (IllegalArgumentException _) {
            return false; // the problems of the settings have it
        }
    }

    /// Applies what the settings say about listener [#OPEN] to [#WITH_LOGIN], which replaces it.
    private void replaceListener(StartupConfigReader reader, ConfigValues values) {
        if (values.isSet(ServerSettings.PROTOCOL_MAP.name()))
            reader.addFlag(LISTEN, ServerSettings.PROTOCOL_MAP.name(), WITH_LOGIN + ":" + WITH_LOGIN);
        if (otherOptions.containsKey(ADVERTISE) || !values.isSet(ServerSettings.ADVERTISED_LISTENERS.name())) return;
        var address = values.get(ServerSettings.ADVERTISED_LISTENERS).stream()
                .filter(item -> item.regionMatches(true, 0, OPEN + "://", 0, OPEN.length() + 3))
                .map(item -> item.substring(OPEN.length() + 3))
                .filter(text -> !isLoopback(text)) // clients on other machines cannot use it
                .findFirst();
        var advertised = address.map(text -> WITH_LOGIN + "://" + text).orElse("");
        reader.addFlag(LISTEN, ServerSettings.ADVERTISED_LISTENERS.name(), advertised);
    }

    private static boolean isLoopback(String address) {
        try {
            return HostPort.parse(address).isLoopback();
        } catch (IllegalArgumentException _) {
            return false; // the problems of the settings have it
        }
    }

    /// Without a certificate in the settings, the node issues one to itself.
    private void addDefaultsWithLogin(StartupConfigReader reader, ConfigValues values) {
        boolean hasCertificate =
                values.isSet(TlsSettings.KEYSTORE_LOCATION.name()) || values.isSet(TlsSettings.KEYSTORE_KEY.name());
        if (!hasCertificate) {
            var file = OwnCertificate.file(
                    Path.of(ServerSettings.dataDirectories(values).getFirst()));
            reader.addFlag(LISTEN, TlsSettings.KEYSTORE_TYPE.name(), "PEM");
            reader.addFlag(LISTEN, TlsSettings.KEYSTORE_LOCATION.name(), file.toString());
        }
        if (!values.isSet(SaslSettings.MECHANISMS.name()))
            reader.addFlag(LISTEN, SaslSettings.MECHANISMS.name(), DEFAULT_MECHANISMS);
        // ACLs, once they are turned on, must not lock the administrator out
        if (!values.isSet(AccessSettings.SUPER_USERS.name()))
            reader.addFlag(LISTEN, AccessSettings.SUPER_USERS.name(), "User:" + Administrator.NAME);
    }

    /// A topic that a consumer created by asking for it would hide the topic of that name in a later backup. And
    /// the cluster's own topics are never uploaded, so they must be compacted locally.
    private static void addReadOnlyDefaults(StartupConfigReader reader, ConfigValues values) {
        for (var key : List.of(ServerSettings.AUTO_CREATE_TOPICS, TopicDefaults.REMOTE_STORAGE))
            if (!values.isSet(key.name())) reader.addFlag(READ_ONLY, key.name(), "false");
    }

    /// The options for joining a cluster.
    ///
    /// @param environment the environment variables of this process
    public JoinOptions joinOptions(Map<String, String> environment) throws StartupException {
        var token = Optional.ofNullable(otherOptions.get(TOKEN))
                .or(() -> Optional.ofNullable(environment.get(TOKEN_VARIABLE)));
        var join = otherOptions.get(JOIN);
        boolean isNewCluster = otherOptions.containsKey(NEW_CLUSTER);
        if (join != null && isNewCluster) throw usageError("--join and --new-cluster exclude each other;");
        if (join != null && token.isEmpty())
            throw StartupException.usage(
                    "--join needs the cluster's --token: `millrace cluster invite` on one of its nodes prints the"
                            + " whole command");
        Optional<ClusterKey> key;
        try {
            key = token.map(ClusterKey::parse);
        } catch (IllegalArgumentException e) {
            // the launcher moves the option into the variable
            throw StartupException.usage(TOKEN_VARIABLE + " or " + TOKEN + " " + e.getMessage(), e);
        }
        try {
            return new JoinOptions(Optional.ofNullable(join).map(HostPort::parse), key, isNewCluster);
        } catch (IllegalArgumentException e) {
            throw StartupException.usage(JOIN + " " + e.getMessage(), e);
        }
    }

    private static boolean isKnown(String option) {
        return WITHOUT_SETTING.contains(option) || SETTINGS_BY_OPTION.containsKey(option);
    }

    /// An unclear value is refused: a misspelt `--insecure=false` must not turn security off.
    private void addSwitch(String option, @Nullable String value) throws StartupException {
        switch (value == null ? "true" : value.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> add(option, "");
            case "false", "no", "off", "0" -> {}
            default -> throw usageError("%s is true or false, not '%s';".formatted(option, value));
        }
    }

    private void add(String option, String value) throws StartupException {
        switch (option) {
            case CONFIG -> files.add(Path.of(value));
            case SET -> assignments.add(value);
            default -> {
                if (otherOptions.putIfAbsent(option, value) != null) throw usageError(option + " is given twice;");
            }
        }
    }

    private static StartupException unknownOption(String argument, String option) {
        if (option.equals(CONTAINER))
            return usageError(CONTAINER + " takes no value and no other options: use KAFKA_* variables;");
        if (!argument.startsWith("-")) {
            return usageError("'%s' is one argument too many; use --config for a settings file.".formatted(argument));
        }
        var hint = KAFKA_OPTION_HINTS.getOrDefault(option, suggestion(option));
        return usageError("start has no option '%s'; %s".formatted(argument, hint));
    }

    private static String suggestion(String option) {
        var names = Stream.concat(WITHOUT_SETTING.stream(), SETTINGS_BY_OPTION.keySet().stream())
                .map(known -> known.substring(2))
                .toList();
        var nearest = SpellingSuggestion.suggest(option.replaceFirst("^-+", ""), names);
        return nearest == null ? "" : "did you mean --" + nearest + "?";
    }

    private static StartupException usageError(String problem) {
        boolean isSentence = problem.endsWith(".") || problem.endsWith("?");
        var reference = isSentence ? " See " : " see ";
        return StartupException.usage(problem.strip() + reference + Main.commandName() + " start --help");
    }
}
