package io.millrace.node.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnonymousHttpClientsTest {

    /// Clients at 127.0.0.1 may be those of a proxy.
    @ParameterizedTest
    @CsvSource(textBlock = """
            # open listener, logins elsewhere, http.anonymous.ok, client, needs no login
            127.0.0.1, false, false, 127.0.0.1, true
            127.0.0.1, false, false, 10.0.0.7,  false
            0.0.0.0,   false, false, 10.0.0.7,  true
            127.0.0.1, true,  false, 127.0.0.1, false
            0.0.0.0,   true,  false, 10.0.0.7,  false
            127.0.0.1, true,  true,  127.0.0.1, true
            127.0.0.1, true,  true,  10.0.0.7,  false
            '',        true,  true,  127.0.0.1, false
            """)
    void aLoginOnAnyListenerMeansALoginOverHttp(
            String open, boolean hasLogins, boolean isPermitted, String client, boolean isAnonymous) {
        var listeners = open.isEmpty() ? List.<InetAddress>of() : List.of(InetAddress.ofLiteral(open));
        var clients = new AnonymousHttpClients(listeners, hasLogins, isPermitted);
        assertEquals(isAnonymous, clients.includes(InetAddress.ofLiteral(client)));
    }
}
