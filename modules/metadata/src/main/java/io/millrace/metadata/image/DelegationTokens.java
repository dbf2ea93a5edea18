package io.millrace.metadata.image;

import io.millrace.model.PersistentTreeMap;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// The delegation tokens of an image by id, by owner and by requester. Immutable.
public final class DelegationTokens {

    static final DelegationTokens NONE = new DelegationTokens(
            PersistentTreeMap.empty(), SecondaryIndex.empty(), SecondaryIndex.empty(), PersistentTreeMap.empty(), 0);

    private final PersistentTreeMap<Uuid, DelegationToken> byId;
    private final SecondaryIndex<String> byOwner;
    private final SecondaryIndex<String> byRequester;

    /// The order in which the tokens were added. It is not in a snapshot, so it must not influence a decision.
    private final PersistentTreeMap<Uuid, Long> sequences;

    private final long nextSequence;

    private DelegationTokens(
            PersistentTreeMap<Uuid, DelegationToken> byId,
            SecondaryIndex<String> byOwner,
            SecondaryIndex<String> byRequester,
            PersistentTreeMap<Uuid, Long> sequences,
            long nextSequence) {
        this.byId = byId;
        this.byOwner = byOwner;
        this.byRequester = byRequester;
        this.sequences = sequences;
        this.nextSequence = nextSequence;
    }

    /// All tokens, the oldest first.
    public Stream<DelegationToken> oldestFirst() {
        return byId.values().stream()
                .sorted(Comparator.<DelegationToken>comparingLong(
                                token -> token.times().createdMs())
                        .thenComparingLong(token -> sequences.getOrDefault(token.id(), nextSequence)));
    }

    Map<Uuid, DelegationToken> byId() {
        return byId;
    }

    public List<DelegationToken> ownedBy(String principal) {
        return byOwner.of(principal).stream()
                .map(id -> Objects.requireNonNull(byId.get(id)))
                .toList();
    }

    public List<DelegationToken> requestedBy(String principal) {
        return byRequester.of(principal).stream()
                .map(id -> Objects.requireNonNull(byId.get(id)))
                .toList();
    }

    /// The size of [#requestedBy], without reading the tokens.
    public int countRequestedBy(String principal) {
        return byRequester.count(principal);
    }

    DelegationTokens with(DelegationToken token) {
        var id = token.id();
        var others = without(id);
        return new DelegationTokens(
                others.byId.with(id, token),
                others.byOwner.with(token.owner(), id),
                others.byRequester.with(token.requester(), id),
                sequences.with(id, sequences.getOrDefault(id, nextSequence)),
                nextSequence + 1);
    }

    DelegationTokens without(Uuid id) {
        var token = byId.get(id);
        if (token == null) return this;
        return new DelegationTokens(
                byId.without(id),
                byOwner.without(token.owner(), id),
                byRequester.without(token.requester(), id),
                sequences.without(id),
                nextSequence);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DelegationTokens tokens && byId.equals(tokens.byId);
    }

    @Override
    public int hashCode() {
        return byId.hashCode();
    }
}
