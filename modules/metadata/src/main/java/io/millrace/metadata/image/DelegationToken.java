package io.millrace.metadata.image;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// A delegation token (KIP-48): programs log in with it as its owner, until it expires. The secret that they need
/// for that is not here; nodes derive it from the id.
///
/// @param owner     a principal such as `User:ann`, like the following ones
/// @param requester who has created it: the owner, or a user who may do that for the owner
/// @param renewers  who may renew it, besides the owner
public record DelegationToken(Uuid id, String owner, String requester, List<String> renewers, Times times) {

    /// In milliseconds of the wall clock.
    ///
    /// @param createdMs   when the token was created
    /// @param expiryMs    when it expires, unless it is renewed
    /// @param maxExpiryMs to what time it can be renewed at most
    public record Times(long createdMs, long expiryMs, long maxExpiryMs) {}

    public DelegationToken {
        renewers = List.copyOf(renewers);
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
                id, owner, requester, renewers, new Times(times.createdMs, expiryMs, times.maxExpiryMs));
    }
}
