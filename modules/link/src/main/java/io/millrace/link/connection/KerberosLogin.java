package io.millrace.link.connection;

import io.millrace.client.link.JaasOptions;
import io.millrace.link.connection.CachedCredential.Issued;
import io.millrace.link.connection.kerberos.KeytabLogin;
import io.millrace.model.Clock;
import io.millrace.model.link.SourceConfig;
import java.io.IOException;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosTicket;

/// GSSAPI logins with the keytab in a link's settings, as Kafka's Java client or librdkafka spells them.
final class KerberosLogin {

    private static final String PREFIX = "sasl.kerberos.";

    /// The first byte of every keytab.
    private static final byte KEYTAB_MAGIC = 5;

    private final String service;
    private final KeytabLogin keytab;
    private final Clock clock;
    private final CachedCredential<Subject> tickets;

    /// @param options those of `sasl.jaas.config`
    KerberosLogin(SourceSettings settings, Map<String, String> options, Clock clock) {
        var keys = decode(settings.text(SourceConfig.KEYTAB));
        var principal = settings.text(PREFIX + "principal", options.getOrDefault("principal", ""));
        if (principal.isEmpty())
            throw new IllegalArgumentException(
                    "GSSAPI needs principal=\"NAME@REALM\" in sasl.jaas.config, or sasl.kerberos.principal");
        service = settings.text(PREFIX + "service.name", options.getOrDefault("serviceName", "kafka"));
        // The path is on the operator's machine, and a link renews its tickets without kinit.
        settings.ignore(PREFIX + "keytab", PREFIX + "kinit.cmd", PREFIX + "ticket.renew.", PREFIX + "min.time.");
        keytab = new KeytabLogin(principal, keys);
        this.clock = clock;
        tickets = new CachedCredential<>(clock);
    }

    /// Whether settings that name no mechanism are for Kerberos.
    static boolean isMeant(SourceSettings settings) {
        return settings.unread().stream().anyMatch(name -> name.startsWith(PREFIX))
                || settings.text(JaasOptions.SETTING).contains("Krb5LoginModule");
    }

    SaslSteps steps(String host) {
        return new GssapiSteps(this, service, host);
    }

    /// Has a valid ticket-granting ticket. Not for event loops.
    Subject subject() throws IOException {
        return tickets.get(() -> {
            var subject = keytab.logIn();
            var ticket = subject.getPrivateCredentials(KerberosTicket.class)
                    .iterator()
                    .next();
            long remainingMs = ticket.getEndTime().toInstant().toEpochMilli() - clock.wallMs();
            return new Issued<>(subject, TimeUnit.MILLISECONDS.toSeconds(remainingMs));
        });
    }

    private static byte[] decode(String text) {
        if (text.isEmpty())
            throw new IllegalArgumentException(
                    "GSSAPI needs a keytab, and the nodes read no file or ticket cache: use --source-config with keyTab=\"FILE\" in sasl.jaas.config, or set "
                            + SourceConfig.KEYTAB);
        var advice = "the keytab is damaged, or another kind of file; check it with klist -k";
        try {
            var bytes = Base64.getMimeDecoder().decode(text);
            if (bytes.length > 0 && bytes[0] == KEYTAB_MAGIC) return bytes;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(advice, e);
        }
        throw new IllegalArgumentException(advice);
    }
}
