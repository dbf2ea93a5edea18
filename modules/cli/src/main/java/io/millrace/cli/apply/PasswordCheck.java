package io.millrace.cli.apply;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.ClusterAdmin;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/// Finds out whether a user has a password by logging in with it. The cluster reveals nothing else about passwords.
record PasswordCheck(Admin admin) {

    enum Result {
        SAME,
        DIFFERENT,
        UNKNOWN
    }

    private static final String PLAIN = "PLAIN";

    /// @param mechanisms of the user; an interrupted change may have left them with different passwords
    Result run(String user, String password, List<String> mechanisms) throws Exception {
        var config = ((ClusterAdmin) admin).config();
        var result = Result.UNKNOWN;
        if (!config.getString(AdminClientConfig.SECURITY_PROTOCOL_CONFIG)
                .toUpperCase(Locale.ROOT)
                .startsWith("SASL_")) return result;
        for (var mechanism : config.getString(SaslConfigs.SASL_MECHANISM).equals(PLAIN) ? List.of(PLAIN) : mechanisms) {
            var properties = new HashMap<>(config.originals());
            properties.keySet().removeIf(name -> name.startsWith("sasl."));
            var module = mechanism.equals(PLAIN) ? PlainLoginModule.class : ScramLoginModule.class;
            properties.put(SaslConfigs.SASL_MECHANISM, mechanism);
            properties.put(
                    SaslConfigs.SASL_JAAS_CONFIG,
                    "%s required username=%s password=%s;".formatted(module.getName(), quote(user), quote(password)));
            // a password that looks like `${...}` is no reference
            properties.keySet().removeIf(name -> name.startsWith("config.providers"));
            try (var login = Admin.create(properties)) {
                AdminCommand.await(login.describeCluster().clusterId());
                result = Result.SAME;
            } catch (UnsupportedSaslMechanismException _) {
                // the listener may accept the user's other mechanism
            } catch (SaslAuthenticationException _) {
                return Result.DIFFERENT;
            }
        }
        return result;
    }

    private static String quote(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"';
    }
}
