package io.millrace.metadata.image;

import io.millrace.model.access.Client;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/// A delegation token (KIP-48): programs log in with it as its owner, until it expires. The secret that they need
/// for that is not here; nodes derive it from the id.
///
/// @param owner     a principal such as `User:ann`, like the following ones
/// @param requester who has created it: the owner, or a user who may do that for the owner
/// @param renewers  who may renew it, besides the owner
/// @param groups    the groups that the owner has had since the creation, or [Client#UNKNOWN_GROUPS]. Only their
///                  denials apply, because the owner may have left them
public record DelegationToken(
        Uuid id, String owner, String requester, List<String> renewers, Times times, List<String> groups) {

    /// Every node has all tokens in memory. If the names of the groups are longer together, they count as unknown.
    private static final int MAX_GROUP_CHARS = 4_000;

    /// In milliseconds of the wall clock.
    ///
    /// @param createdMs   when the token was created
    /// @param expiryMs    when it expires, unless it is renewed
    /// @param maxExpiryMs to what time it can be renewed at most
    public record Times(long createdMs, long expiryMs, long maxExpiryMs) {}

    public DelegationToken {
        renewers = List.copyOf(renewers);
        groups = List.copyOf(groups);
    }

    /// A token whose owner has no groups.
    public DelegationToken(Uuid id, String owner, String requester, List<String> renewers, Times times) {
        this(id, owner, requester, renewers, times, List.of());
    }

    /// The same token after its owner was seen in these groups.
    public DelegationToken withGroups(Collection<String> seen) {
        var all = new TreeSet<>(groups);
        all.remove(Client.UNKNOWN_GROUPS);
        all.addAll(seen);
        boolean fits = all.stream().mapToInt(String::length).sum() <= MAX_GROUP_CHARS;
        return new DelegationToken(
                id, owner, requester, renewers, times, fits ? List.copyOf(all) : List.of(Client.UNKNOWN_GROUPS));
    }

    /// Whether a login of this user with these groups changes the token.
    public boolean lacksGroups(String user, Collection<String> seen) {
        return owner.equals(user) && !withGroups(seen).equals(this);
    }

    /// Whether this client may renew the token, and end it sooner.
    public boolean isRenewableBy(String principal) {
        return owner.equals(principal) || renewers.contains(principal);
    }

    /// Who owns the token, has created it, or may renew it.
    public List<String> principals() {
        var all = new ArrayList<>(renewers);
        all.add(owner);
        all.add(requester);
        return all;
    }

    public boolean isExpired(long nowMs) {
        return times.expiryMs < nowMs;
    }

    public DelegationToken withExpiry(long expiryMs) {
        return new DelegationToken(
                id, owner, requester, renewers, new Times(times.createdMs, expiryMs, times.maxExpiryMs), groups);
    }
}
