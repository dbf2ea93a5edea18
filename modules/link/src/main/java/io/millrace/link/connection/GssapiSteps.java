package io.millrace.link.connection;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.ietf.jgss.GSSException;
import org.jspecify.annotations.Nullable;

/// A Kerberos login by the JDK's client. The broker has to prove that it has the key of its service.
final class GssapiSteps implements SaslSteps {

    private final KerberosLogin login;
    private final String service;
    private final String host;
    private @Nullable SaslClient client;

    GssapiSteps(KerberosLogin login, String service, String host) {
        this.login = login;
        this.service = service;
        this.host = host;
    }

    @Override
    public byte[] first() throws IOException {
        var subject = login.subject();
        var principal = subject.getPrincipals().iterator().next().getName();
        var name = InetAddress.getByName(host).getHostName(); // as in Kafka's client, an address stands for its name
        try {
            return Subject.callAs(subject, () -> {
                client = Sasl.createSaslClient(
                        new String[] {"GSSAPI"}, principal, service, name, Map.of(Sasl.SERVER_AUTH, "true"), null);
                if (client == null) throw new IOException("this Java runtime lacks the module jdk.security.jgss");
                return client.evaluateChallenge(new byte[0]);
            });
        } catch (CompletionException e) {
            throw new IOException(
                    "no Kerberos ticket for %s/%s; check sasl.kerberos.service.name and the host name: %s"
                            .formatted(service, name, reasonOf(e)),
                    e);
        }
    }

    @Override
    public Optional<byte[]> next(byte[] answer) throws IOException {
        var started = Objects.requireNonNull(client);
        if (!started.isComplete())
            return Optional.of(Objects.requireNonNullElse(started.evaluateChallenge(answer), new byte[0]));
        started.dispose();
        return Optional.empty();
    }

    private static @Nullable String reasonOf(Throwable failure) {
        var cause = failure.getCause();
        return cause == null || failure instanceof GSSException ? failure.getMessage() : reasonOf(cause);
    }
}
