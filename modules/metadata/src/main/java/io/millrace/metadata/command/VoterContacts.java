package io.millrace.metadata.command;

import io.millrace.metadata.image.ClusterImage;
import java.util.List;

/// What the leader of the metadata log knows about its voters. The image lags behind that.
///
/// @param voters    the voters now
/// @param inContact those of them that have responded recently
/// @param pending   the voters after the change in progress; empty if there is none
public record VoterContacts(List<Integer> voters, List<Integer> inContact, List<Integer> pending) {

    public static final VoterContacts UNKNOWN = new VoterContacts(List.of(), List.of(), List.of());

    public VoterContacts {
        voters = List.copyOf(voters);
        inContact = List.copyOf(inContact);
        pending = List.copyOf(pending);
    }

    /// Whether there would be no majority without `node`: now, or after the change in progress. A voter that was
    /// removed from the cluster does not count, because its process is about to end.
    public boolean isNeededForMajority(int node, ClusterImage image) {
        // an even number is a handover, which needs all of them: see VoterSelection
        if (pending.size() % 2 == 0 && pending.contains(node)) return true;
        long others = inContact.stream()
                .filter(voter -> voter != node && image.node(voter).isPresent())
                .count();
        return voters.contains(node) && others <= voters.size() / 2;
    }
}
