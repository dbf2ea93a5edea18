package io.millrace.node.container;

import io.millrace.config.ListenerSpec;
import io.millrace.config.SaslSettings;
import io.millrace.node.startup.StartupException;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.login.Configuration;

/// Reads the login modules of the listeners from Bitnami's variables, and from JAAS files.
final class ImageUsers {

    /// The mechanisms for users with passwords.
    static final String PASSWORD_MECHANISMS = SaslSettings.MECHANISMS.defaultText() + "," + SaslSettings.PLAIN;

    private static final String PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule";
    private static final Map<String, String> MECHANISM_OF_MODULE = Map.of(
            PLAIN_MODULE, SaslSettings.PLAIN, "com.sun.security.auth.module.Krb5LoginModule", SaslSettings.GSSAPI);
    private static final String JVM_OPTIONS = "opts";
    private static final String USERS = "client.users";
    private static final String PASSWORDS = "client.passwords";
    private static final String INVALID = " cannot be read, or is not a valid JAAS file";
    private static final List<String> JAAS_VARIABLES =
            List.of("KAFKA_OPTS", "MILLRACE_JVM_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "EXTRA_ARGS");
    private static final Pattern JAAS_OPTION = Pattern.compile("-Djava\\.security\\.auth\\.login\\.config==?(\\S+)");

    private final Container container;
    private final DraftSettings draft;
    private final MountedFiles files;

    ImageUsers(Container container, DraftSettings draft, MountedFiles files) {
        this.container = container;
        this.draft = draft;
        this.files = files;
    }

    /// Gives each listener with SASL a login module, unless a variable defines it.
    void configure(List<ListenerSpec> listeners) throws StartupException {
        var names = listeners.stream()
                .filter(listener -> listener.protocol().hasLogin())
                .map(ListenerSpec::name)
                .toList();
        var jaas = JAAS_OPTION.matcher(draft.text(JVM_OPTIONS));
        if (jaas.find()) {
            var file = container.file(jaas.group(1));
            if (!readJaasFile(file, names)) throw draft.refusal(JVM_OPTIONS, file + INVALID);
            if (jaas.matches()) draft.take(JVM_OPTIONS);
            else draft.set(JVM_OPTIONS, "", "KAFKA_OPTS, except for its JAAS file,");
        }
        if (!names.isEmpty() && (draft.has(USERS) || draft.has(PASSWORDS))) readBitnamiUsers(names);
        for (var file : otherJaasFiles())
            if (!files.isUsed(file) && !readJaasFile(file, names)) draft.warn(file + INVALID);
    }

    /// The files that other options of the JVM name, or else the file that Bitnami's image reads unasked.
    private List<Path> otherJaasFiles() {
        var named = JAAS_VARIABLES.stream()
                .flatMap(variable -> container.variable(variable).stream())
                .flatMap(options -> JAAS_OPTION.matcher(options).results())
                .map(option -> container.file(option.group(1)))
                .toList();
        return named.isEmpty() ? files.find("kafka_jaas.conf").reversed() : named;
    }

    /// The users are not stored in the cluster, so a user that is removed from the variable can no longer log in.
    private void readBitnamiUsers(List<String> listeners) throws StartupException {
        // a password may contain a semicolon, unless semicolons separate the users
        if (draft.text(USERS).contains(";"))
            for (var name : List.of(USERS, PASSWORDS))
                draft.set(name, draft.text(name).replace(';', ','));
        var users = draft.items(USERS);
        var passwords = draft.items(PASSWORDS);
        if (users.size() != passwords.size())
            throw StartupException.usage(
                    "KAFKA_CLIENT_PASSWORDS must have one password for each of KAFKA_CLIENT_USERS");
        var options = new TreeMap<String, String>();
        for (int i = 0; i < users.size(); i++) options.put("user_" + users.get(i), passwords.get(i));
        var scram = SaslSettings.SCRAM_FOR_PLAIN_USERS.name();
        for (var listener : listeners) {
            if (!setLoginModule(listener, PLAIN_MODULE, options, draft.source(USERS))) continue;
            if (!draft.has(scram)) draft.setDefault(ContainerListeners.prefixOf(listener) + scram, "true");
            warnUnlessEnabled(listener, draft.source(USERS), SaslSettings.PLAIN, "SCRAM");
        }
        draft.take(USERS);
        draft.take(PASSWORDS);
    }

    /// @return false if the file is needed and cannot be read
    private boolean readJaasFile(Path file, List<String> listeners) {
        files.markUsed(file);
        if (listeners.isEmpty()) {
            draft.warn(file + " has no effect: no listener has SASL");
            return true;
        }
        Configuration sections;
        try {
            sections = Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()));
        } catch (NoSuchAlgorithmException _) { // the message of the parser may quote a password
            return false;
        }
        for (var listener : listeners) readSection(sections, listener, file.toString());
        return true;
    }

    private void readSection(Configuration sections, String listener, String file) {
        var modules = sections.getAppConfigurationEntry(listener.toLowerCase(Locale.ROOT) + ".KafkaServer");
        if (modules == null) modules = sections.getAppConfigurationEntry("KafkaServer");
        if (modules == null) {
            warn(file, listener, "it has no section KafkaServer");
            return;
        }
        for (var module : modules) {
            var name = module.getLoginModuleName();
            var mechanism = MECHANISM_OF_MODULE.get(name);
            if (mechanism == null)
                warn(file + ": " + name, listener, "only the modules of PLAIN and Kerberos are read");
            else if (setLoginModule(listener, name, module.getOptions(), file))
                warnUnlessEnabled(listener, file, mechanism);
        }
    }

    /// @return false if the listener has such a module already
    private boolean setLoginModule(String listener, String module, Map<String, ?> options, String source) {
        var setting = (ContainerListeners.prefixOf(listener) + MECHANISM_OF_MODULE.get(module) + ".sasl.jaas.config")
                .toLowerCase(Locale.ROOT);
        if (module.equals(PLAIN_MODULE)) draft.setDefault(SaslSettings.MECHANISMS.name(), PASSWORD_MECHANISMS);
        if (draft.has(setting)) {
            warn(source, listener, draft.source(setting) + " overrides it");
            return false;
        }
        var text = new StringJoiner(" ", module + " required ", ";");
        options.forEach((name, value) -> text.add(quote(name) + "=" + quote(String.valueOf(value))));
        draft.set(setting, text.toString(), source);
        return true;
    }

    private void warnUnlessEnabled(String listener, String source, String... mechanisms) {
        var shared = SaslSettings.MECHANISMS.name();
        var own = ContainerListeners.prefixOf(listener) + shared;
        var enabled = draft.text(draft.has(own) ? own : shared);
        if (Stream.of(mechanisms).noneMatch(enabled::contains))
            warn(source, listener, shared + " lacks " + String.join(" and ", mechanisms));
    }

    private void warn(String source, String listener, String reason) {
        draft.warn("%s has no effect on listener %s: %s".formatted(source, listener, reason));
    }

    private static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }
}
