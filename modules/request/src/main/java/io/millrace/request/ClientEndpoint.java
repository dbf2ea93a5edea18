package io.millrace.request;

import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.Node;
import java.util.Optional;

/// Finds the address of a node that a client can use: that of the listener to which the client is connected.
public final class ClientEndpoint {

    private ClientEndpoint() {}

    public static Optional<Endpoint> of(RequestContext context, Node node) {
        return node.endpoint(context.connection().listenerName());
    }
}
