package io.millrace.quorum.ratis;

import io.millrace.model.Promise;
import io.millrace.model.system.Errno;
import io.millrace.quorum.log.MetadataLog;
import io.millrace.quorum.log.RaftTransport;
import io.millrace.quorum.log.UnusableLogException;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.VersionInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metadata log on Apache Ratis, with this node as one of its voters.
///
/// All files are in one directory, in the format of Ratis: a subdirectory named after the Raft group, with the log
/// segments and the snapshots. The group id is derived from the cluster id, so that the directory of another
/// cluster is detected.
///
/// Proposals are passed to Ratis one after the other on a separate thread, because Ratis may block its callers
/// when the disk is slow.
public final class RatisMetadataLog implements MetadataLog {

    private static final Logger LOG = LoggerFactory.getLogger(RatisMetadataLog.class);

    private static final int MAX_WAITING_PROPOSALS = 4096;
    private static final long TRANSFER_TIMEOUT_MS = 1_000;
    private static final long MESSAGE_TIMEOUT_MS = 5_000;

    private static final TimeDuration SHUTDOWN_POLL_INTERVAL = TimeDuration.valueOf(20, TimeUnit.MILLISECONDS);
    private static final int MAX_SHUTDOWN_POLLS = 500;

    static {
        // Nobody reads the metrics of Ratis. Without a registered reporter it would register its own, which
        // initializes JMX.
        MetricRegistries.global().addReporterRegistration(_ -> {}, _ -> {});
    }

    /// A request for the leader, and the promise of its outcome: an entry, or a new set of voters.
    private record Proposal(RatisRequest request, Promise<Outcome> promise, Executor loop) {

        void complete(Outcome outcome) {
            try {
                loop.execute(() -> promise.complete(outcome));
            } catch (RejectedExecutionException e) {
                LOG.debug("dropped the outcome of a proposal: its event loop has stopped", e);
            }
        }
    }

    /// Passes a request to Ratis, with a call id that is unique for this client.
    private interface RatisRequest {
        CompletableFuture<RaftClientReply> submit(RaftServer running, long callId) throws IOException;
    }

    private final Path dir;
    private final boolean mayBootstrap;
    private final RaftTransport transport;
    private final RatisContactTimes contactTimes = new RatisContactTimes();
    private final RaftProperties properties;
    private final ElectionBackoff backoff;
    private final RatisFirstElection firstElection;
    private final RaftGroupId groupId;
    private final RatisGroupFiles files;
    private final RaftPeerId peerId;
    private final ClientId clientId = ClientId.randomId();
    private final BlockingQueue<Proposal> proposals = new ArrayBlockingQueue<>(MAX_WAITING_PROPOSALS);

    /// Read-locked by each thread that handles a message, so that the closing thread can wait for them.
    private final ReadWriteLock messages = new ReentrantReadWriteLock();

    private @Nullable RatisStateMachine stateMachine;
    private @Nullable RaftServer server;
    private @Nullable Thread proposer;
    private volatile boolean closed;

    /// A log with this node as the only voter, without a network.
    ///
    /// @param dir       a directory for this log alone; created if needed
    /// @param clusterId the id of its cluster
    /// @param nodeId    this node
    public RatisMetadataLog(Path dir, String clusterId, int nodeId) {
        this(dir, clusterId, nodeId, true, RaftTransport.NO_PEERS, ElectionTimes.SHORT_WAIT);
    }

    /// @param mayBootstrap whether a new log may start with this node as the only voter. Otherwise it waits until
    ///                     the leader adds this node
    /// @param transport    sends messages to other voters
    RatisMetadataLog(
            Path dir,
            String clusterId,
            int nodeId,
            boolean mayBootstrap,
            RaftTransport transport,
            ElectionTimes times) {
        this.dir = dir;
        this.mayBootstrap = mayBootstrap;
        this.transport = transport;
        this.properties = RatisConfig.of(dir, transport.peers().isEmpty());
        RatisConfig.setElectionTimeout(properties, times.timeout());
        this.firstElection = new RatisFirstElection(times.restartWait(), () -> state().voters());
        this.backoff =
                new ElectionBackoff(times.timeout(), timeout -> RatisConfig.setElectionTimeout(properties, timeout));
        this.groupId = groupId(clusterId);
        this.files = new RatisGroupFiles(dir.resolve(groupId.getUuid().toString()));
        this.peerId = RatisPeerNames.peerId(nodeId);
    }

    static RaftGroupId groupId(String clusterId) {
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(("millrace:" + clusterId).getBytes(StandardCharsets.UTF_8)));
    }

    /// Loads the slowest classes of Ratis in advance. Optional: call it on an idle thread before a log is started,
    /// without waiting for it.
    public static void preload() {
        ClientId.randomId();
        RatisConfig.of(Path.of(""), true);
        VersionInfo.load(RaftServer.class);
        try {
            MethodHandles.lookup().ensureInitialized(SegmentedRaftLogOutputStream.class);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("a class of Ratis is not accessible", e);
        }
    }

    /// The log has secrets, such as the keys of passwords. Earlier releases let others read it.
    private void restrictToOwner() {
        var ownerOnly = PosixFilePermissions.fromString("rwx------");
        try {
            if (!Files.getPosixFilePermissions(dir).equals(ownerOnly)) Files.setPosixFilePermissions(dir, ownerOnly);
        } catch (IOException e) {
            LOG.warn("other users of this machine may be able to read {}, which has secrets: {}", dir, e.toString());
        }
    }

    @Override
    public void start(Reader reader) throws IOException {
        RatisStorage.requireDurableFiles();
        FileUtils.createDirectories(dir);
        restrictToOwner();
        refuseOtherGroups();
        var fileCheck =
                new RatisFileCheck(dir.resolve(groupId.getUuid().toString()), AppliedIndexFile.beside(dir), peerId);
        fileCheck.run();
        repairFiles();
        var newMachine = new RatisStateMachine(reader, groupId, peerId, fileCheck);
        var voters = mayBootstrap ? List.of(RatisPeerNames.peer(RatisPeerNames.nodeId(peerId))) : List.<RaftPeer>of();
        RaftServer started = null;
        try {
            started = RaftServer.newBuilder()
                    .setServerId(peerId)
                    .setGroup(RaftGroup.valueOf(groupId, voters))
                    .setOption(RaftStorage.StartupOption.RECOVER)
                    .setProperties(properties)
                    .setParameters(RatisRpc.parameters(transport, contactTimes, backoff, firstElection))
                    .setStateMachineRegistry(_ -> {
                        RatisConfig.beforeGroupStarts(properties);
                        return newMachine;
                    })
                    .build();
            started.start();
        } catch (IOException | RuntimeException e) {
            // Its threads would keep the process alive.
            if (started != null) closeServer(started);
            throw openFailure(e);
        }
        stateMachine = newMachine;
        server = started;
        var running = started;
        proposer = Thread.ofPlatform().name("metadata-proposer").daemon().start(() -> proposeAll(running));
        LOG.info("metadata log opened in {}", dir);
    }

    /// Checks that the directory does not hold the log of another cluster.
    private void refuseOtherGroups() throws IOException {
        var expected = groupId.getUuid().toString();
        try (var entries = Files.newDirectoryStream(dir)) {
            for (var entry : entries) {
                var name = String.valueOf(entry.getFileName());
                if (!name.equals(expected) && Files.isDirectory(entry))
                    throw new IOException(
                            "%s is not the metadata log of this cluster: it holds %s, and this cluster's is %s"
                                    .formatted(dir, name, expected));
            }
        }
    }

    /// Tidies up the files, and fetches a snapshot from another voter if they are not complete.
    private void repairFiles() throws IOException {
        long missing = files.repair();
        if (missing == RatisGroupFiles.COMPLETE) return;
        for (int node : transport.peers()) {
            try {
                RatisSnapshotTransfer.fetch(transport, node, missing, files);
                LOG.info("node {} has sent the metadata that was missing in {}", node, dir);
                if (files.repair() == RatisGroupFiles.COMPLETE) return;
            } catch (IOException e) {
                LOG.debug("node {} has not sent the metadata up to index {}", node, missing, e);
            }
        }
        var defects = files.defects();
        if (files.hasOtherVoters(peerId)) {
            throw new UnusableLogException(
                    defects + ". This node does not vote until another voter sends the metadata: start the other nodes",
                    true);
        }
        throw new IOException("""
                %s, and the changes before it are deleted. Restore the files in %s from a copy. If only the digest is \
                missing, write it there: md5sum -b snapshot.N > snapshot.N.md5""".formatted(defects, files.snapshotDirectory()));
    }

    /// Ratis cannot open the log.
    private IOException openFailure(Throwable thrown) throws IOException {
        var what = "the metadata log in " + dir + " cannot be opened: " + cause(thrown)
                + (mayPass(thrown) ? "" : files.describeSegments());
        if (mayPass(thrown) || !files.hasOtherVoters(peerId)) return new IOException(what, thrown);
        int node = RatisPeerNames.nodeId(peerId);
        LOG.debug("the metadata log in {} cannot be opened", dir, thrown);
        return new UnusableLogException("""
                %s. This node works, but it does not vote. Replace it: start a new node with --join, stop this one, \
                then type 'millrace node remove %d'""".formatted(what, node), false);
    }

    /// Whether the files are intact, and can be opened as soon as the reason has passed: no space, too many open
    /// files, or no permission.
    static boolean mayPass(Throwable thrown) {
        for (var cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof AccessDeniedException) return true;
        }
        return Errno.isNamedIn(thrown, Errno.EMFILE, Errno.ENFILE) || RatisStateMachine.isOutOfSpace(thrown);
    }

    @Override
    public Promise<Outcome> propose(byte[] entry, Executor loop) {
        if (entry.length > maxEntryBytes())
            throw new IllegalArgumentException(
                    "an entry of %d bytes exceeds the maximum of %d".formatted(entry.length, maxEntryBytes()));
        var message = Message.valueOf(UnsafeByteOperations.unsafeWrap(entry));
        return enqueue((running, callId) -> running.submitClientRequestAsync(newWriteRequest(message, callId)), loop);
    }

    private RaftClientRequest newWriteRequest(Message message, long callId) {
        return RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(peerId)
                .setGroupId(groupId)
                .setCallId(callId)
                .setMessage(message)
                .setType(RaftClientRequest.writeRequestType())
                .build();
    }

    @Override
    public Promise<Outcome> changeVoters(List<Integer> nodes, Executor loop) {
        var peers = nodes.stream().map(RatisPeerNames::peer).toList();
        return enqueue(
                (running, callId) -> running.setConfigurationAsync(
                        new SetConfigurationRequest(clientId, peerId, groupId, callId, peers)),
                loop);
    }

    private Promise<Outcome> enqueue(RatisRequest request, Executor loop) {
        var promise = new Promise<Outcome>();
        var proposal = new Proposal(request, promise, loop);
        if (!proposals.offer(proposal)) proposal.complete(new Lost("too many proposals are pending"));
        else if (closed && proposals.remove(proposal)) proposal.complete(new Lost("the log is closed"));
        return promise;
    }

    private void proposeAll(RaftServer running) {
        try {
            for (long callId = 1; !closed; callId++) propose(running, proposals.take(), callId);
        } catch (InterruptedException e) {
            LOG.debug("the proposer thread of the metadata log has stopped", e);
        }
        for (var proposal = proposals.poll(); proposal != null; proposal = proposals.poll())
            proposal.complete(new Lost("the log is closed"));
    }

    private void propose(RaftServer running, Proposal proposal, long callId) {
        try {
            var _ = proposal.request()
                    .submit(running, callId)
                    .whenComplete((reply, failure) -> proposal.complete(outcome(reply, failure)));
        } catch (IOException | RuntimeException e) {
            proposal.complete(new Lost(cause(e)));
        }
    }

    private static Outcome outcome(@Nullable RaftClientReply reply, @Nullable Throwable failure) {
        if (failure != null) return new Lost(cause(failure));
        if (reply == null) return new Lost("no reply");
        if (reply.isSuccess()) return new Committed(reply.getLogIndex());
        var exception = reply.getException();
        return new Lost(exception == null ? "refused" : cause(exception));
    }

    /// The message of the root cause, which is the most specific.
    static String cause(Throwable thrown) {
        var cause = thrown;
        while (cause.getCause() != null) cause = cause.getCause();
        var message = cause.getMessage();
        return message == null || message.isBlank() ? cause.getClass().getSimpleName() : message;
    }

    @Override
    public ByteBuffer handleMessage(ByteBuffer message) throws IOException {
        if (message.hasRemaining() && message.get(message.position()) == RatisSnapshotTransfer.REQUEST)
            return RatisSnapshotTransfer.respond(running(), groupId, files, message.position(message.position() + 1));
        messages.readLock().lock();
        try {
            // Ratis may have begun to shut down by itself
            if (hasEnded()
                    || running()
                            .getDivision(groupId)
                            .getInfo()
                            .getLifeCycleState()
                            .isClosingOrClosed()) throw new IOException("the metadata log in " + dir + " has stopped");
            return RatisRpc.handle(running(), message, backoff, firstElection);
        } finally {
            messages.readLock().unlock();
        }
    }

    private RaftServer running() throws IOException {
        var running = server;
        if (running == null || closed) throw new IOException("the metadata log in " + dir + " is not open");
        return running;
    }

    @Override
    public void startElection() {
        backoff.reset();
        try {
            voter().startElection();
        } catch (IOException e) {
            LOG.info("this node cannot start an election now: {}", cause(e));
        }
    }

    @Override
    public OptionalInt overdueLeader() {
        try {
            int leader = voter().leader();
            return backoff.isOverdue(leader, System.nanoTime()) ? OptionalInt.of(leader) : OptionalInt.empty();
        } catch (IOException e) {
            LOG.debug("the leader of the metadata log is unknown", e);
            return OptionalInt.empty();
        }
    }

    @Override
    public Duration electionTimeout() {
        return backoff.timeout();
    }

    @Override
    public State state() {
        try {
            return voter().state();
        } catch (IOException e) {
            LOG.debug("the state of the metadata log is not available", e);
            return State.UNKNOWN;
        }
    }

    @Override
    public boolean hasEnded() {
        var known = stateMachine;
        return known != null && known.hasEnded();
    }

    private RatisVoter voter() throws IOException {
        return new RatisVoter(running(), groupId, contactTimes);
    }

    @Override
    public int maxEntryBytes() {
        return RatisConfig.MAX_ENTRY_BYTES;
    }

    /// A node that the new leader cannot connect to would go on leading until its election timeout. So it steps
    /// down as soon as a voter refuses it.
    @Override
    public void transferLeadership(List<Integer> candidates) {
        transferLeadership(candidates, contactTimes.nextRefusal());
    }

    /// Lets a candidate start an election, without waiting for the election timeout.
    ///
    /// @param deposed makes this node step down, if it completes before the transfer
    private void transferLeadership(List<Integer> candidates, CompletableFuture<Void> deposed) {
        try {
            var successor = voter().state().voterStatuses().stream()
                    .filter(voter -> candidates.contains(voter.node()) && voter.node() != RatisPeerNames.nodeId(peerId))
                    .min(Comparator.comparingLong(VoterStatus::contactAgeMs));
            if (successor.isEmpty() || !running().getDivision(groupId).getInfo().isLeader()) return;
            var to = RatisPeerNames.peerId(successor.get().node());
            var transfer = running().transferLeadershipAsync(transferRequest(to));
            CompletableFuture.anyOf(transfer, deposed).join();
            if (!transfer.isDone()) running().transferLeadership(transferRequest(null));
            LOG.info("asked {} to take over the leadership of the metadata log", to);
        } catch (IOException | CompletionException e) {
            LOG.info("could not transfer the leadership of the metadata log; the voters elect a leader: {}", cause(e));
        }
    }

    /// @param successor null to step down
    private TransferLeadershipRequest transferRequest(@Nullable RaftPeerId successor) {
        return new TransferLeadershipRequest(clientId, peerId, groupId, 0, successor, TRANSFER_TIMEOUT_MS);
    }

    @Override
    public void close() {
        if (closed) return;
        transferLeadership(state().voters(), new CompletableFuture<>());
        closed = true;
        var thread = proposer;
        if (thread != null) thread.interrupt();
        var running = server;
        if (running == null) return;
        awaitMessages();
        var known = stateMachine;
        awaitOwnShutdown(running, known != null && !known.expectClose());
        closeServer(running);
        LOG.info("metadata log in {} closed", dir);
    }

    /// Ratis logs an error if it is closed while it handles a message. A message may hang with the disk, so the wait
    /// is limited.
    private void awaitMessages() {
        try {
            if (messages.writeLock().tryLock(MESSAGE_TIMEOUT_MS, TimeUnit.MILLISECONDS))
                messages.writeLock().unlock();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Closing the server does not wait for a shutdown that Ratis has begun by itself, and which still writes to
    /// the files.
    ///
    /// @param isDue whether Ratis has a reason to shut down, even if it has not begun yet
    private void awaitOwnShutdown(RaftServer running, boolean isDue) {
        try {
            var info = running.getDivision(groupId).getInfo();
            BooleanSupplier isPending = () -> isDue
                    ? info.getLifeCycleState() != LifeCycle.State.CLOSED
                    : info.getLifeCycleState() == LifeCycle.State.CLOSING;
            for (int i = 0; i < MAX_SHUTDOWN_POLLS && isPending.getAsBoolean(); i++) SHUTDOWN_POLL_INTERVAL.sleep();
            if (isPending.getAsBoolean())
                LOG.warn("the metadata log in {} is closed before Ratis has completed its own shutdown", dir);
        } catch (IOException e) {
            LOG.debug("Ratis does not know the metadata log in {} any more", dir, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void closeServer(RaftServer running) {
        try {
            running.close();
        } catch (IOException e) {
            LOG.warn("the metadata log did not close cleanly; it will recover at the next start", e);
        }
    }
}
