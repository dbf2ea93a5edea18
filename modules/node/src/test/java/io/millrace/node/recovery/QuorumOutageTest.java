package io.millrace.node.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.config.HostPort;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.RpcResult;
import io.millrace.rpc.RpcResult.FailureKind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/// Node 1 has no quorum, and node 3 has ended. The advice depends on node 2.
class QuorumOutageTest {

    private static final RpcResult REFUSED = new RpcResult.Failed(FailureKind.CONNECTION_REFUSED, "");
    private static final RpcResult SILENT = new RpcResult.Failed(FailureKind.TIMED_OUT, "");

    @Test
    void aVoterThatRespondsNowAndThenIsNoReasonToRecover() {
        var response = new RpcResult.Response(new PeerIdentity(2, "one", new HostPort("", 0)), ByteBuffer.allocate(0));
        assertEquals(List.of(false, false), suggestsRecovery(check -> check % 8 == 0 ? response : SILENT));
    }

    @Test
    void aClosedPortIsEvidenceAtOnce() {
        assertEquals(List.of(true, true), suggestsRecovery(_ -> REFUSED));
    }

    @Test
    void silenceIsEvidenceWhenItLasts() {
        assertEquals(List.of(false, true, true), suggestsRecovery(_ -> SILENT));
    }

    /// For each warning.
    private static List<Boolean> suggestsRecovery(IntFunction<RpcResult> resultOfCheck) {
        var outage = new QuorumOutage(Path.of("data"));
        var suggestions = new ArrayList<Boolean>();
        for (int check = 1; check <= 40; check++) {
            outage.onResult(2, resultOfCheck.apply(check));
            outage.onResult(3, REFUSED);
            outage.onCheck(List.of(1, 2, 3)).ifPresent(text -> suggestions.add(text.contains("cluster recover")));
        }
        return suggestions;
    }
}
