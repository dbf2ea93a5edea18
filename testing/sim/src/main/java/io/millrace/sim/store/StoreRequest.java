package io.millrace.sim.store;

/// A request to a [SimBucket].
///
/// @param node the node that sends it
/// @param key  the prefix for a listing
public record StoreRequest(int node, Method method, String key) {

    /// What a request does.
    public enum Method {
        PUT,
        GET,
        LIST,
        DELETE
    }

    @Override
    public String toString() {
        return "%s %s by node %d".formatted(method, key, node);
    }
}
