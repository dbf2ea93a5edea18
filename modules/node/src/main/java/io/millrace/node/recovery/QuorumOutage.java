package io.millrace.node.recovery;

import static io.millrace.model.NameText.shellWord;

import io.millrace.rpc.RpcResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Explains a time without a quorum by what the voters have responded meanwhile. A recovery can lose metadata, so
/// it is suggested only if too few voters are left for a majority. Runs on the control loop.
final class QuorumOutage {

    /// There is a warning after so many checks, and then once in [#CHECKS_PER_WARNING].
    private static final int CHECKS_BEFORE_WARNING = 4;

    private static final int CHECKS_PER_WARNING = 30;

    /// A node that misses so many checks in a row counts as down. An overloaded node responds now and then.
    private static final int MAX_MISSED_CHECKS = 12;

    private final Path dataDir;
    private final Map<Integer, Integer> missedChecks = new TreeMap<>();
    private int checks;
    private boolean hasSuggestedRecovery;

    QuorumOutage(Path dataDir) {
        this.dataDir = dataDir;
    }

    /// There is a quorum.
    void end() {
        checks = 0;
        hasSuggestedRecovery = false;
        missedChecks.clear();
    }

    /// A request to the address of `node` has ended.
    void onResult(int node, RpcResult result) {
        int missed = switch (result) {
            case RpcResult.Response(var responder, var _) -> responder.nodeId() == node ? 0 : MAX_MISSED_CHECKS;
            case RpcResult.Failed(var kind, var _) ->
                kind == RpcResult.FailureKind.CONNECTION_REFUSED
                        ? MAX_MISSED_CHECKS
                        : missedChecks.getOrDefault(node, 0) + 1;
        };
        missedChecks.put(node, missed);
    }

    /// Counts a check without a quorum, and returns the warning if one is due.
    Optional<String> onCheck(List<Integer> voters) {
        var down = voters.stream()
                .filter(voter -> missedChecks.getOrDefault(voter, 0) >= MAX_MISSED_CHECKS)
                .toList();
        boolean isMajorityLost = !down.isEmpty() && 2 * down.size() >= voters.size();
        checks++;
        boolean isDue = checks % CHECKS_PER_WARNING == CHECKS_BEFORE_WARNING
                || (checks > CHECKS_BEFORE_WARNING && isMajorityLost && !hasSuggestedRecovery);
        if (!isDue) return Optional.empty();
        hasSuggestedRecovery = isMajorityLost;
        return Optional.of(
                isMajorityLost ? """
                there is no metadata quorum: start the voters that are down, %s of %s; if most are lost permanently, \
                type on this machine: millrace cluster recover --data %s --dry-run""".formatted(down, voters, shellWord(dataDir.toString())) : """
                there is no metadata quorum, although most of the voters %s may be running: check their logs, CPUs, \
                disks and network; on slow machines, raise controller.quorum.election.timeout.ms""".formatted(voters));
    }
}
