package io.millrace.http.server;

import com.sun.net.httpserver.HttpExchange;
import io.millrace.model.Requester;
import java.util.concurrent.CompletableFuture;

/// Tells a handler that waits when its client has gone. The exchanges of an [HttpListener] have this interface.
public interface ClientWatch {

    /// The client of the request that the current thread serves.
    ScopedValue<Requester> REQUESTER = ScopedValue.newInstance();

    /// The value of [#REQUESTER]; on other threads, the node.
    static Requester requester() {
        return REQUESTER.orElse(Requester.NODE);
    }

    /// The result completes when the client closes the connection or sends more: with TLS, the end of a connection
    /// begins with bytes too. So the handler should still respond. Call it on the thread of the request, after
    /// reading the body.
    CompletableFuture<?> start();

    /// The watch of an exchange. That of another server never completes.
    static ClientWatch of(HttpExchange exchange) {
        return exchange instanceof ClientWatch watch ? watch : CompletableFuture::new;
    }
}
