package io.millrace.http.rest.security;

import com.sun.net.httpserver.HttpExchange;
import io.millrace.client.KafkaSession;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.server.HttpListener;
import java.net.InetSocketAddress;

/// Opens a [KafkaSession] for each client of the HTTP port.
public interface KafkaSessions {

    /// What an HTTP request says about its sender.
    ///
    /// @param authorization   the header `Authorization`; empty without one
    /// @param certificateName the distinguished name in the client's certificate; empty without one
    record Credentials(InetSocketAddress address, String authorization, String certificateName) {

        public static Credentials of(HttpExchange exchange) {
            var authorization = exchange.getRequestHeaders().getFirst("Authorization");
            return new Credentials(
                    exchange.getRemoteAddress(), authorization == null ? "" : authorization, certificateName(exchange));
        }

        /// Whether the client gets a session only after a login. A page can send an empty `Authorization` header,
        /// which is no login.
        public boolean isLogin() {
            return !authorization.isBlank();
        }

        private static String certificateName(HttpExchange exchange) {
            return exchange.getAttribute(HttpListener.CERTIFICATE_NAME) instanceof String name ? name : "";
        }
    }

    /// The session of this client. Cheap for a client that has had one recently.
    ///
    /// @throws Problem with status 401 when the client has to log in, or its login is refused
    KafkaSession open(Credentials credentials) throws Problem, InterruptedException;

    /// Whether some clients of this node log in, even if others need not.
    default boolean hasLogins() {
        return false;
    }
}
