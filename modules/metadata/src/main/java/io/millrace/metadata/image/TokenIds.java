package io.millrace.metadata.image;

import java.util.List;
import org.apache.kafka.common.Uuid;

/// How far the replacement of the cluster's token is. The metadata has only the ids of tokens, which are no
/// secret.
///
/// @param current the token that the cluster has last switched to, and in a backup the token in use; zero if
///                unknown
/// @param next    the token that is to replace it; zero if there is none
/// @param recipients the nodes that may have been sent the newest of these tokens, in ascending order
public record TokenIds(Uuid current, Uuid next, List<Integer> recipients) {

    /// Of a cluster that has never begun to replace its token.
    public static final TokenIds NONE = new TokenIds(Uuid.ZERO_UUID, Uuid.ZERO_UUID, List.of());

    /// The bits that the id of a delegation token or a console session shares with the id of its cluster token.
    private static final long MARK = 0xffff_ffffL;

    /// Whether a replacement has begun, and is not finished.
    public boolean isReplacing() {
        return !next.equals(Uuid.ZERO_UUID);
    }

    /// An id for a delegation token or a console session that says from which cluster token it is derived.
    public static Uuid mark(Uuid random, Uuid clusterToken) {
        long low = (random.getLeastSignificantBits() & ~MARK) | (clusterToken.getLeastSignificantBits() & MARK);
        return new Uuid(random.getMostSignificantBits(), low);
    }

    /// Whether `id` is a result of [#mark] for this cluster token.
    public static boolean isMarked(Uuid id, Uuid clusterToken) {
        return mark(id, clusterToken).equals(id);
    }
}
