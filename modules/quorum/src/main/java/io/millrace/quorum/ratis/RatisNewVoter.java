package io.millrace.quorum.ratis;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a new voter vote although the entry that made it a voter has not reached its log.
///
/// The other voters count it from the moment that the leader has written this entry. If the power fails then, they
/// cannot elect a leader without it. But Ratis lets a node that is not in its own configuration vote only after the
/// first heartbeat of a leader, which does not exist. So the candidate counts as the leader of the term that has
/// passed: a heartbeat without entries commits nothing, and the vote depends on the log as always.
final class RatisNewVoter {

    private static final Logger LOG = LoggerFactory.getLogger(RatisNewVoter.class);

    private RatisNewVoter() {}

    /// @param header of a vote request
    static void beforeVote(RaftServer server, RaftRpcRequestProto header) throws IOException {
        var division =
                server.getDivision(RaftGroupId.valueOf(header.getRaftGroupId().getId()));
        if (division.getInfo().getLifeCycleState() != LifeCycle.State.STARTING) return;
        // a node with an empty log must not vote: it may be one that has lost its disk
        if (division.getRaftConf().getPeer(RaftPeerId.valueOf(header.getRequestorId())) == null) return;
        LOG.info(
                "node {} needs the vote of this node, whose log does not say yet that it is a voter",
                header.getRequestorId().toStringUtf8());
        server.appendEntries(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(header)
                .setLeaderTerm(division.getInfo().getCurrentTerm())
                .build());
    }
}
