package io.millrace.net;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// The connections of one loop whose clients may be anybody: they have not logged in, or they have sent no request
/// where nobody has to log in. If others need their places or their memory, these connections are closed.
///
/// Loop thread only, except for [#reservePlace].
final class UnknownClients {

    private final LinkedHashSet<SocketConnection> oldestFirst = new LinkedHashSet<>();

    /// The number of connections, without those whose places are reserved. Below 0 while a reserved place belongs
    /// to a client that has just become known.
    private final AtomicInteger unreserved = new AtomicInteger();

    void add(SocketConnection connection) {
        if (oldestFirst.add(connection)) unreserved.incrementAndGet();
    }

    /// The client has become known, or the connection has closed.
    void remove(SocketConnection connection) {
        if (oldestFirst.remove(connection)) unreserved.decrementAndGet();
    }

    /// Reserves the place of a connection for a new one. Returns false if there is none; otherwise [#closeOldest]
    /// must follow. Any thread.
    boolean reservePlace() {
        return unreserved.getAndUpdate(count -> count > 0 ? count - 1 : count) > 0;
    }

    /// Closes the connection whose place is reserved. If all clients have become known meanwhile, there is one
    /// connection more than the limit.
    void closeOldest() {
        if (oldestFirst.isEmpty()) {
            unreserved.incrementAndGet();
            return;
        }
        oldestFirst
                .removeFirst()
                .close(
                        CloseReason.MADE_ROOM,
                        "the client has not logged in, or has sent no request, and another one needed its place: there"
                                + " are as many connections as max.connections allows");
    }

    /// Closes the connections that have sent a part of a request or of a TLS handshake.
    void closeThoseWithMemory() {
        for (var connection : List.copyOf(oldestFirst)) {
            if (connection.holdsMemoryBeforeLogin())
                connection.close(
                        CloseReason.MADE_ROOM,
                        "the client has not logged in, and others needed the memory of its incomplete request");
        }
    }
}
