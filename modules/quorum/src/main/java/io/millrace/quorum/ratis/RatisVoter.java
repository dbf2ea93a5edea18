package io.millrace.quorum.ratis;

import io.millrace.quorum.log.MetadataLog.State;
import io.millrace.quorum.log.MetadataLog.VoterStatus;
import java.io.IOException;
import java.util.HashMap;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the state of the local Ratis voter, and makes it start an election.
///
/// @param contactTimes the latest contacts with the other voters, while this one is the leader
record RatisVoter(RaftServer server, RaftGroupId groupId, RatisContactTimes contactTimes) {

    private static final Logger LOG = LoggerFactory.getLogger(RatisVoter.class);

    /// Starts an election at once, by sending this voter the request with which a leader transfers its leadership,
    /// in the name of the leader whose process has ended.
    void startElection() throws IOException {
        var division = server.getDivision(groupId);
        var last = division.getRaftLog().getLastEntryTermIndex();
        var leader = division.getInfo().getLeaderId();
        if (last == null || leader == null || leader.equals(server.getId())) return;
        var header = RaftRpcRequestProto.newBuilder()
                .setRequestorId(leader.toByteString())
                .setReplyId(server.getId().toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(groupId.toByteString()));
        var reply = server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(header)
                .setLeaderLastEntry(last.toProto())
                .build());
        boolean isStarted = reply.getServerReply().getSuccess();
        LOG.info("leader {} is gone; this node {}", leader, isStarted ? "starts an election" : "waits for an election");
    }

    /// -1 if it is unknown.
    int leader() throws IOException {
        var leader = server.getDivision(groupId).getInfo().getLeaderId();
        return leader == null ? -1 : RatisPeerNames.nodeId(leader);
    }

    State state() throws IOException {
        var division = server.getDivision(groupId);
        var info = division.getInfo();
        int leader = leader();
        var committedIndexes = new HashMap<Integer, Long>();
        for (var commit : division.getCommitInfos())
            committedIndexes.put(nodeId(commit.getServer()), commit.getCommitIndex());
        var contactAges = new HashMap<Integer, Long>();
        contactAges.put(RatisPeerNames.nodeId(server.getId()), 0L);
        for (var follower : info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
            int node = nodeId(follower.getId());
            contactAges.put(node, contactTimes.contactAgeMs(node));
        }
        var voters = division.getRaftConf().getCurrentPeers().stream()
                .map(peer -> RatisPeerNames.nodeId(peer.getId()))
                .sorted()
                .map(node -> new VoterStatus(
                        node, committedIndexes.getOrDefault(node, -1L), contactAges.getOrDefault(node, Long.MAX_VALUE)))
                .toList();
        return new State(leader, info.getCurrentTerm(), division.getRaftLog().getLastCommittedIndex(), voters);
    }

    private static int nodeId(RaftPeerProto peer) {
        return RatisPeerNames.nodeId(RaftPeerId.valueOf(peer.getId()));
    }
}
