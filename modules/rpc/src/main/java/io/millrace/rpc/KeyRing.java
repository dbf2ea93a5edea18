package io.millrace.rpc;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// The cluster keys of a process: the key in use and, while the token is being replaced, the next key.
/// Thread-safe.
public final class KeyRing {

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /// Volatile: the thread that replaces the token writes it, and all threads read it.
    private volatile List<ClusterKey> keys;

    /// @param keys the key in use, and optionally the next key
    public KeyRing(List<ClusterKey> keys) {
        this.keys = checked(keys);
    }

    /// A ring with only the key in use.
    public static KeyRing of(ClusterKey key) {
        return new KeyRing(List.of(key));
    }

    /// The key in use comes first. The result is the same object until the keys change.
    public List<ClusterKey> all() {
        return keys;
    }

    /// The key in use.
    public ClusterKey current() {
        return keys.getFirst();
    }

    /// The next key if there is one, or else the key in use. What is to outlast a replacement is derived from it.
    public ClusterKey newest() {
        return keys.getLast();
    }

    /// Changes the keys. Connections from other nodes that have proved none of them are closed.
    public void set(List<ClusterKey> changed) {
        keys = checked(changed);
        listeners.forEach(Runnable::run);
    }

    /// @param listener runs after each change, on the thread that has made it
    void addListener(Runnable listener) {
        listeners.add(listener);
    }

    private static List<ClusterKey> checked(List<ClusterKey> keys) {
        if (keys.isEmpty() || keys.size() > Handshake.MAX_PROOFS)
            throw new IllegalArgumentException("a ring cannot have " + keys.size() + " keys");
        return List.copyOf(keys);
    }
}
