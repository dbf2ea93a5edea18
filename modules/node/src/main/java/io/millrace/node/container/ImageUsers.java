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
import javax.security.auth.login.Configuration;

/// Reads the users of SASL PLAIN from Bitnami's variables, and from the JAAS file that `KAFKA_OPTS` names.
final class ImageUsers {

    /// The mechanisms for users with passwords.
    static final String PASSWORD_MECHANISMS = SaslSettings.MECHANISMS.defaultText() + "," + SaslSettings.PLAIN;

    private static final String PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule";
    private static final String JVM_OPTIONS = "opts";
    private static final String USERS = "client.users";
    private static final String PASSWORDS = "client.passwords";
    private static final Pattern JAAS_OPTION = Pattern.compile("-Djava\\.security\\.auth\\.login\\.config==?(\\S+)");

    private final Container container;
    private final DraftSettings draft;

    ImageUsers(Container container, DraftSettings draft) {
        this.container = container;
        this.draft = draft;
    }

    /// Gives each listener with SASL a login module, unless a variable defines it.
    void configure(List<ListenerSpec> listeners) throws StartupException {
        var names = listeners.stream()
                .filter(listener -> listener.protocol().hasLogin())
                .map(ListenerSpec::name)
                .toList();
        if (names.isEmpty()) return;
        var jaas = JAAS_OPTION.matcher(draft.text(JVM_OPTIONS));
        if (jaas.find()) {
            readJaasFile(container.file(jaas.group(1)), names);
            if (jaas.matches()) draft.take(JVM_OPTIONS);
            else draft.set(JVM_OPTIONS, "", "KAFKA_OPTS, except for its JAAS file,");
        }
        if (draft.has(USERS) || draft.has(PASSWORDS)) readBitnamiUsers(names);
    }

    private void readBitnamiUsers(List<String> listeners) throws StartupException {
        var users = draft.items(USERS);
        var passwords = draft.items(PASSWORDS);
        if (users.size() != passwords.size())
            throw StartupException.usage(
                    "KAFKA_CLIENT_PASSWORDS must have one password for each of KAFKA_CLIENT_USERS");
        var options = new TreeMap<String, String>();
        for (int i = 0; i < users.size(); i++) options.put("user_" + users.get(i), passwords.get(i));
        for (var listener : listeners) setLoginModule(listener, options);
        draft.warn(draft.source(USERS) + " can log in with PLAIN only; `millrace user create` adds users for SCRAM");
        draft.take(USERS);
        draft.take(PASSWORDS);
    }

    private void readJaasFile(Path file, List<String> listeners) throws StartupException {
        Configuration sections;
        try {
            sections = Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()));
        } catch (NoSuchAlgorithmException _) { // the message of the parser may quote a password
            throw draft.refusal(JVM_OPTIONS, file + " cannot be read, or is not a valid JAAS file");
        }
        for (var listener : listeners) {
            var modules = sections.getAppConfigurationEntry(listener.toLowerCase(Locale.ROOT) + ".KafkaServer");
            if (modules == null) modules = sections.getAppConfigurationEntry("KafkaServer");
            if (modules == null) continue;
            for (var module : modules) {
                if (module.getLoginModuleName().equals(PLAIN_MODULE)) setLoginModule(listener, module.getOptions());
                else
                    draft.warn("%s: %s has no effect on listener %s"
                            .formatted(file, module.getLoginModuleName(), listener));
            }
        }
    }

    private void setLoginModule(String listener, Map<String, ?> options) {
        var module = new StringJoiner(" ", PLAIN_MODULE + " required ", ";");
        options.forEach((name, value) -> module.add(quote(name) + "=" + quote(String.valueOf(value))));
        draft.setDefault(ContainerListeners.prefixOf(listener) + "plain.sasl.jaas.config", module.toString());
        draft.setDefault(SaslSettings.MECHANISMS.name(), PASSWORD_MECHANISMS);
    }

    private static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }
}
