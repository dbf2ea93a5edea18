package io.millrace.metadata.image;

import io.millrace.model.PersistentTreeMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// The console sessions that have logged out, each with the time until which that matters. Immutable.
public final class RevokedSessions {

    static final RevokedSessions NONE = new RevokedSessions(PersistentTreeMap.empty(), SecondaryIndex.empty());

    private final PersistentTreeMap<Uuid, Long> expiriesMs;
    private final SecondaryIndex<Long> byExpiry;

    private RevokedSessions(PersistentTreeMap<Uuid, Long> expiriesMs, SecondaryIndex<Long> byExpiry) {
        this.expiriesMs = expiriesMs;
        this.byExpiry = byExpiry;
    }

    Map<Uuid, Long> expiriesMs() {
        return expiriesMs;
    }

    /// The sessions that have expired before `nowMs`, the earliest first.
    public Stream<Uuid> expired(long nowMs) {
        return byExpiry.below(nowMs);
    }

    RevokedSessions with(Uuid id, long expiryMs) {
        var others = without(id);
        return new RevokedSessions(others.expiriesMs.with(id, expiryMs), others.byExpiry.with(expiryMs, id));
    }

    RevokedSessions without(Uuid id) {
        var expiryMs = expiriesMs.get(id);
        return expiryMs == null ? this : new RevokedSessions(expiriesMs.without(id), byExpiry.without(expiryMs, id));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RevokedSessions sessions && expiriesMs.equals(sessions.expiriesMs);
    }

    @Override
    public int hashCode() {
        return expiriesMs.hashCode();
    }
}
