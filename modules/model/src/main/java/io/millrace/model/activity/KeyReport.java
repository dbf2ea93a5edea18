package io.millrace.model.activity;

import java.util.List;

/// How a client has placed the keys of a topic, by the samples that one node has taken in the last ten minutes.
/// Clients that share their identity but place keys differently have a report each.
///
/// @param partitioners  those that explain all sampled keys, the likeliest first; empty if none does. Two clients
///                      disagree if they have none in common
/// @param keys          the number of sampled keys
/// @param ageMs         since the last sample
/// @param movedKeyAgeMs since it last sent a key to the partition that the key had before a split;
///                      [ClientReport#NEVER] if it has not
/// @param isUnacknowledged whether it sends with `acks=0`
public record KeyReport(
        ClientIdentity identity,
        String topic,
        List<String> partitioners,
        long keys,
        long ageMs,
        long movedKeyAgeMs,
        boolean isUnacknowledged) {

    /// For a reader who may not know other users: of the client, only its library is left.
    public KeyReport ofAnotherUser() {
        return new KeyReport(
                new ClientIdentity("", "", "", identity.software(), ""),
                topic,
                partitioners,
                keys,
                ageMs,
                movedKeyAgeMs,
                isUnacknowledged);
    }
}
