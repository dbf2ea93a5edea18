package io.millrace.quorum.ratis;

import io.millrace.quorum.log.DivergedLogException;
import io.millrace.quorum.log.RaftTransport;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.client.ClientFactory;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.leader.SteadyLogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.TimeDuration;

/// Connects Ratis to the [RaftTransport] of this node: sends the messages of Ratis, with one byte before each that
/// identifies its type. It has no port and no threads of its own.
///
/// Ratis creates an instance by the name of the class. The transport is passed in the parameters of the server.
public final class RatisRpc implements RpcType {

    private static final String FACTORY_KEY = "millrace.factory";

    private static final TimeDuration SNAPSHOT_RETRY_BACKOFF = TimeDuration.valueOf(100, TimeUnit.MILLISECONDS);

    /// Shared by the threads that handle messages. A leader repeats a snapshot that takes long, and Ratis would
    /// let both requests write the file of the voters at once.
    private static final Object INSTALLATION = new Object();

    // The types of messages:
    static final byte APPEND = 1;
    private static final byte VOTE = 2;
    private static final byte SNAPSHOT = 3;
    private static final byte ELECT = 4;

    /// @param contactTimes notified of every voter that follows this one
    static Parameters parameters(
            RaftTransport transport,
            RatisContactTimes contactTimes,
            ElectionBackoff backoff,
            RatisFirstElection firstElection) {
        var parameters = new Parameters();
        var serverRpc = new TransportServerRpc(new RatisRpc(), transport, contactTimes, backoff, firstElection);
        parameters.put(FACTORY_KEY, new Factory(serverRpc), Factory.class);
        return parameters;
    }

    /// Handles a message from another voter. Blocks.
    ///
    /// @return the response of `server`
    /// @throws IOException when the server cannot respond, or the message is invalid
    static ByteBuffer handle(
            RaftServer server, ByteBuffer message, ElectionBackoff backoff, RatisFirstElection firstElection)
            throws IOException {
        if (!message.hasRemaining()) throw new IOException("an empty message of a voter");
        byte type = message.get();
        MessageLite response = switch (type) {
            case APPEND -> appendEntries(server, AppendEntriesRequestProto.parseFrom(message), backoff, firstElection);
            case VOTE -> requestVote(server, RequestVoteRequestProto.parseFrom(message));
            case SNAPSHOT -> installSnapshot(server, InstallSnapshotRequestProto.parseFrom(message));
            case ELECT -> server.startLeaderElection(StartLeaderElectionRequestProto.parseFrom(message));
            default -> throw new IOException("unknown type of message from a voter: " + type);
        };
        return ByteBuffer.wrap(response.toByteArray());
    }

    private static MessageLite appendEntries(
            RaftServer server,
            AppendEntriesRequestProto request,
            ElectionBackoff backoff,
            RatisFirstElection firstElection)
            throws IOException {
        var leader = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        backoff.onContact(RatisPeerNames.nodeId(leader), request.getLeaderTerm(), System.nanoTime());
        var division = division(server, request.getServerRequest());
        refuseIfForked(division, request.getLeaderTerm(), request.getLeaderCommit());
        refuseIfDiverged(division, request);
        var response = server.appendEntries(request);
        if (response.getResult() == AppendResult.SUCCESS) firstElection.onLeader();
        return response;
    }

    private static MessageLite installSnapshot(RaftServer server, InstallSnapshotRequestProto request)
            throws IOException {
        var last = TermIndex.valueOf(request.getSnapshotChunk().getTermIndex());
        var division = division(server, request.getServerRequest());
        refuseIfForked(division, request.getLeaderTerm(), last.getIndex());
        if (division.getRaftLog().contains(last)) return skipSnapshot(division, request);
        synchronized (INSTALLATION) {
            return server.installSnapshot(request);
        }
    }

    /// A leader sends its snapshot to every new voter, also to a former voter whose log has all its entries. Ratis
    /// would install it, and fail if the log goes further.
    private static MessageLite skipSnapshot(RaftServer.Division division, InstallSnapshotRequestProto request) {
        var header = request.getServerRequest();
        return InstallSnapshotReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(header.getRequestorId())
                        .setReplyId(header.getReplyId())
                        .setRaftGroupId(header.getRaftGroupId())
                        .setSuccess(true))
                .setTerm(division.getInfo().getCurrentTerm())
                .setRequestIndex(request.getSnapshotChunk().getRequestIndex())
                .setResult(InstallSnapshotResult.ALREADY_INSTALLED)
                .build();
    }

    private static RaftServer.Division division(RaftServer server, RaftRpcRequestProto header) throws IOException {
        return server.getDivision(RaftGroupId.valueOf(header.getRaftGroupId().getId()));
    }

    /// No leader can be ahead of a node that leads as the only voter, unless this log is from before others
    /// joined.
    private static void refuseIfForked(RaftServer.Division division, long leaderTerm, long leaderCommit)
            throws IOException {
        var voters = division.getRaftConf();
        var log = division.getRaftLog();
        boolean isCommitted = voters.getLogEntryIndex() <= log.getLastCommittedIndex();
        if (!division.getInfo().isLeader() || !isCommitted) return;
        if (!voters.getAllPeers().stream().allMatch(peer -> peer.getId().equals(division.getId()))) return;
        if (leaderTerm >= division.getInfo().getCurrentTerm() || leaderCommit >= log.getNextIndex())
            throw new DivergedLogException("another voter leads, although this log has no other voter");
    }

    /// Terms never decrease along a log. So a leader with a later term at or before the applied index of this
    /// voter has replaced committed entries.
    private static void refuseIfDiverged(RaftServer.Division division, AppendEntriesRequestProto request)
            throws IOException {
        var applied = ((RatisStateMachine) division.getStateMachine()).lastCommittedEntry(division.getRaftLog());
        if (applied == null) return;
        var entries = Stream.concat(
                Stream.of(TermIndex.valueOf(request.getPreviousLog())),
                request.getEntriesList().stream().map(TermIndex::valueOf));
        if (entries.anyMatch(entry -> entry.getIndex() <= applied.getIndex() && entry.getTerm() > applied.getTerm()))
            throw new DivergedLogException("the leader has replaced the committed entry " + applied);
    }

    private static MessageLite requestVote(RaftServer server, RequestVoteRequestProto request) throws IOException {
        RatisNewVoter.beforeVote(server, request.getServerRequest());
        return server.requestVote(request);
    }

    @Override
    public String name() {
        return "MILLRACE";
    }

    @Override
    public ServerFactory newFactory(Parameters parameters) {
        return parameters.getNonNull(FACTORY_KEY, Factory.class);
    }

    private record Factory(RaftServerRpc rpc) implements ServerFactory, ClientFactory {

        @Override
        public RpcType getRpcType() {
            return rpc.getRpcType();
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return rpc;
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
            return new SteadyLogAppender(server, leader, follower);
        }

        @Override
        public RaftClientRpc newRaftClientRpc(ClientId clientId, RaftProperties properties) {
            throw new UnsupportedOperationException("the metadata log has no remote clients");
        }
    }

    private record TransportServerRpc(
            RpcType rpcType,
            RaftTransport transport,
            RatisContactTimes contactTimes,
            ElectionBackoff backoff,
            RatisFirstElection firstElection)
            implements RaftServerRpc {

        @Override
        public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
            long requestNs = contactTimes.nowNs();
            firstElection.onLeader();
            var response = send(APPEND, request.getServerRequest(), request, AppendEntriesReplyProto.parser());
            backoff.onContact(receiverId(request.getServerRequest()), request.getLeaderTerm(), contactTimes.nowNs());
            // Do not pass NOT_LEADER on to Ratis. This thread would then wait for a lock whose owner waits for
            // this thread to end, and for five seconds the voter could neither vote nor follow. A deposed leader
            // finds out soon anyway: by the missing contact, or from the next leader.
            if (response.getResult() == AppendResult.NOT_LEADER) {
                contactTimes.onRefusal();
                throw new IOException("another node leads in term " + response.getTerm());
            }
            contactTimes.onResponse(receiverId(request.getServerRequest()), requestNs);
            return response;
        }

        @Override
        public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
            long requestNs = contactTimes.nowNs();
            var response = send(VOTE, request.getServerRequest(), request, RequestVoteReplyProto.parser());
            backoff.onDelay(requestNs, contactTimes.nowNs());
            return firstElection.onResponse(receiverId(request.getServerRequest()), request, response);
        }

        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
            try {
                return send(SNAPSHOT, request.getServerRequest(), request, InstallSnapshotReplyProto.parser());
            } catch (IOException e) {
                backOff(); // Ratis retries a snapshot without a pause
                throw e;
            }
        }

        private static void backOff() throws InterruptedIOException {
            try {
                SNAPSHOT_RETRY_BACKOFF.sleep();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw IOUtils.toInterruptedIOException("interrupted before the retry of a snapshot", e);
            }
        }

        @Override
        public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
                throws IOException {
            return send(ELECT, request.getServerRequest(), request, StartLeaderElectionReplyProto.parser());
        }

        private <T> T send(byte type, RaftRpcRequestProto header, MessageLite message, Parser<T> parser)
                throws IOException {
            byte[] encoded = message.toByteArray();
            var bytes = ByteBuffer.allocate(1 + encoded.length).put(type).put(encoded);
            try {
                return parser.parseFrom(transport.send(receiverId(header), bytes.flip()));
            } catch (IOException e) {
                backoff.onFailure(receiverId(header));
                throw e;
            }
        }

        private static int receiverId(RaftRpcRequestProto header) {
            return RatisPeerNames.nodeId(RaftPeerId.valueOf(header.getReplyId()));
        }

        @Override
        public RpcType getRpcType() {
            return rpcType;
        }

        /// Only for log lines of Ratis; no process listens at this address.
        @Override
        public InetSocketAddress getInetSocketAddress() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        }

        /// The transport knows the addresses.
        @Override
        public void addRaftPeers(Collection<RaftPeer> peers) {}

        @Override
        public void start() {}

        @Override
        public void close() {}

        @Override
        public void handleException(RaftPeerId peer, Exception e, boolean reconnect) {}
    }
}
