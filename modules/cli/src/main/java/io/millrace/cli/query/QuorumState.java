package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeMetadataQuorumOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.errors.ApiException;

/// Reads the state of the metadata quorum: its leader and voters.
public final class QuorumState {

    /// Timeout for commands that show the quorum only as one detail among others.
    public static final Duration SHORT_TIMEOUT = Duration.ofSeconds(3);

    /// What to do about a quorum without a leader.
    public static final String HINT = "start the voters that are down; if most are lost for good, on the machine of a"
            + " node that runs: millrace cluster recover --dry-run";

    private QuorumState() {}

    /// Empty if the quorum has no leader, or the cluster does not support the request.
    ///
    /// @param timeout how long to wait for a leader
    public static Optional<QuorumInfo> describe(Admin admin, Duration timeout) throws Exception {
        try {
            var options = new DescribeMetadataQuorumOptions().timeoutMs(Math.toIntExact(timeout.toMillis()));
            return Optional.of(
                    AdminCommand.await(admin.describeMetadataQuorum(options).quorumInfo()));
        } catch (ApiException _) {
            return Optional.empty();
        }
    }

    /// The node ids of the voters, in order.
    public static List<Integer> voterIds(QuorumInfo quorum) {
        return quorum.voters().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .sorted()
                .toList();
    }
}
