package io.millrace.model;

/// The client that waits for the response to a request. Before a delayed request changes anything, its handler
/// checks that this client has not gone. Thread-safe.
@FunctionalInterface
public interface Requester {

    /// For what a node does by itself.
    Requester NODE = () -> false;

    /// Whether the request has waited through an interruption of this node, and its client has gone. Then it must
    /// change nothing more: the client may have repeated it elsewhere, and gone on. Without an interruption it is
    /// false, because a client may send a request and leave.
    boolean hasGivenUp();
}
