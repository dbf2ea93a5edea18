package io.millrace.node.listener;

import java.net.InetAddress;
import java.util.List;

/// Which clients of the HTTP port need no login.
///
/// An address does not say who a client is: behind a proxy on this machine, all clients are local. So if any
/// listener asks for a login, HTTP does too, unless the operator says otherwise.
///
/// @param openListeners the addresses of the listeners that ask for neither a login nor a certificate
/// @param hasLogins     whether there are other listeners
/// @param isPermitted   the value of `http.anonymous.ok`
public record AnonymousHttpClients(List<InetAddress> openListeners, boolean hasLogins, boolean isPermitted) {

    public AnonymousHttpClients {
        openListeners = List.copyOf(openListeners);
    }

    /// Whether a client at this address is one of them. It also has to be able to reach an open listener.
    public boolean includes(InetAddress client) {
        return (!hasLogins || isPermitted)
                && openListeners.stream().anyMatch(open -> client.isLoopbackAddress() || !open.isLoopbackAddress());
    }

    /// The same for an HTTP port that has logins of its own.
    public AnonymousHttpClients withLogins() {
        return new AnonymousHttpClients(openListeners, true, isPermitted);
    }
}
