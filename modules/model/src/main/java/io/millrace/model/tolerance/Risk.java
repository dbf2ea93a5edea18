package io.millrace.model.tolerance;

import java.util.List;
import java.util.Locale;

/// The nodes and racks that a cluster cannot lose for the same reason, and with the same remedy.
///
/// @param nodes      the loss of any one of these is enough; sorted
/// @param racks      likewise
/// @param partitions how many partitions at least one of these losses affects; 0 if only the quorum is affected
/// @param topics     a few of their topics, as examples
public record Risk(
        Reason reason, Remedy remedy, List<Integer> nodes, List<String> racks, int partitions, List<String> topics) {

    /// What the loss would do. The positions are sent to clients, so new values go to the end.
    public enum Reason {
        /// Partitions take no writes even without a loss. Such a risk names no node and no rack.
        ALREADY_UNWRITABLE,
        /// All writes would stop, because the remaining voters are no majority.
        NO_MAJORITY,
        /// Records would be lost, because no remaining replica is known to have them all.
        NO_COMPLETE_REPLICA,
        /// Writes with `acks=all` would stop, because fewer than `min.insync.replicas` remain in sync.
        TOO_FEW_IN_SYNC,
        /// The loss of the rack is survived only if the nodes without a rack are somewhere else.
        UNKNOWN_RACK;

        /// For example `no-majority`.
        public String format() {
            return hyphenated(this);
        }
    }

    /// The next step against a risk. The positions are sent to clients, so new values go to the end.
    public enum Remedy {
        /// Nodes are down, demoted, or cannot write.
        RESTORE_NODES,
        /// Replicas are catching up, or replicas or votes are moving.
        WAIT,
        ADD_NODES,
        ADD_RACKS,
        SET_RACKS,
        ADD_REPLICAS,
        SPREAD_REPLICAS,
        LOWER_MIN_INSYNC_REPLICAS;

        /// For example `add-racks`.
        public String format() {
            return hyphenated(this);
        }
    }

    public Risk {
        nodes = List.copyOf(nodes);
        racks = List.copyOf(racks);
        topics = List.copyOf(topics);
    }

    Risk withTopics(List<String> examples) {
        return new Risk(reason, remedy, nodes, racks, partitions, examples);
    }

    private static String hyphenated(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
