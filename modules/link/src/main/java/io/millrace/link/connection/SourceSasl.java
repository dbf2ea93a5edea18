package io.millrace.link.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.link.JaasOptions;
import io.millrace.model.Clock;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// The SASL settings of a link.
///
/// @param newLogin creates the steps of one login at the broker with this host name, without running any
record SourceSasl(String mechanism, Function<String, SaslSteps> newLogin) {

    static final String LOGIN_HANDLER = "sasl.login.callback.handler.class";

    private static final String MECHANISM = "sasl.mechanism";
    private static final String JAAS = JaasOptions.SETTING;

    /// The first is the default, as in Kafka's clients.
    private static final List<String> MECHANISMS =
            List.of("GSSAPI", "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "AWS_MSK_IAM");

    static SourceSasl parse(SourceSettings settings, Clock clock, LoginPolicy policy) {
        if (settings.text(MECHANISM).isEmpty() && !KerberosLogin.isMeant(settings))
            throw new IllegalArgumentException(
                    "set %s to one of %s".formatted(MECHANISM, String.join(", ", MECHANISMS)));
        var mechanism = settings.oneOf(MECHANISM, MECHANISMS);
        var options = JaasOptions.parse(settings.text(JAAS));
        // A link has its own schedule for renewals and retries.
        settings.ignore("sasl.login.refresh.", "sasl.login.retry.", "sasl.login.connect.", "sasl.login.read.");
        return new SourceSasl(
                mechanism,
                switch (mechanism) {
                    case "GSSAPI" -> new KerberosLogin(settings, options, clock)::steps;
                    case "AWS_MSK_IAM" -> new IamLogin(settings, options, clock, policy)::payloadSteps;
                    case "OAUTHBEARER" -> withToken(settings, options, clock, policy);
                    default -> withPassword(mechanism, options);
                });
    }

    private static Function<String, SaslSteps> withToken(
            SourceSettings settings, Map<String, String> options, Clock clock, LoginPolicy policy) {
        if (settings.text(LOGIN_HANDLER).equals(IamLogin.TOKEN_HANDLER))
            return new IamLogin(settings, options, clock, policy)::tokenSteps;
        var tokens = new OAuthLogin(OAuthClient.parse(settings, options), clock);
        return _ -> tokens;
    }

    private static Function<String, SaslSteps> withPassword(String mechanism, Map<String, String> options) {
        var user = required(options, "username");
        var password = required(options, "password");
        if (mechanism.equals("PLAIN")) {
            SaslSteps plain = () -> ("\0" + user + "\0" + password).getBytes(UTF_8);
            return _ -> plain;
        }
        boolean isDelegationToken = Boolean.parseBoolean(options.get("tokenauth"));
        return _ -> new ScramSteps(mechanism, user, password, isDelegationToken);
    }

    static String required(Map<String, String> options, String name) {
        var value = options.getOrDefault(name, "");
        if (value.isEmpty()) throw new IllegalArgumentException("%s needs the option %s=\"...\"".formatted(JAAS, name));
        return value;
    }
}
