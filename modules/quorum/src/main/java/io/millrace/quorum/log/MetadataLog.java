package io.millrace.quorum.log;

import io.millrace.model.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Executor;

/// The replicated metadata log: a Raft log on which the voters of a cluster agree. Entries are opaque bytes here;
/// the [Reader] interprets them.
///
/// Invariants: every node reads the same entries at the same indexes, in the order of their indexes. An entry that
/// was read once is never taken back. A [Committed] entry is durable on a majority of the voters.
public interface MetadataLog extends AutoCloseable {

    /// The outcome of a proposal.
    sealed interface Outcome {}

    /// The entry is committed at `index`. The reader has read it, or will.
    record Committed(long index) implements Outcome {}

    /// The entry was rejected, or its outcome is unknown: it may still appear in the log later.
    record Lost(String why) implements Outcome {}

    /// The state machine that the log drives. Called on threads of the log, one call at a time. No method may
    /// block on the log.
    interface Reader {

        /// Replaces the whole state by a snapshot that [#takeSnapshot] created, on this node or another. It
        /// includes everything up to and including `index`.
        ///
        /// @throws IOException when the snapshot is invalid; the log then fails to start, or stops
        void loadSnapshot(long index, byte[] snapshot) throws IOException;

        /// Applies the next committed entry. A [RuntimeException] means that it cannot be decoded; the log then
        /// stops.
        void apply(long index, byte[] entry);

        /// All committed entries have been read for now.
        void onCaughtUp();

        /// The whole state, as bytes for [#loadSnapshot].
        byte[] takeSnapshot();

        /// This node is the leader and may propose. All entries from before `term` have been read.
        void onBecameLeader(long term);

        /// This node is not the leader any more, and may not propose.
        void onLeadershipLost();

        /// The leader has changed: the id of another node or this one, or -1 when there is none.
        void onLeaderChanged(int node);

        /// The log has stopped on this node after a failure. Called once, with the first reason.
        ///
        /// @param isDiskFull whether there was no space to write. Only then may the log be reopened in this
        ///                   process: after another failure, lost writes may look as if they were durable
        void onFailed(String why, boolean isDiskFull);

        /// The log has stopped because the other voters removed this node.
        void onRemovedFromVoters();
    }

    /// The Raft state as this node knows it.
    ///
    /// @param leader         the id of the leader, -1 when unknown
    /// @param term           the latest known term
    /// @param committedIndex the latest index known to be committed
    /// @param voterStatuses  the voters, ordered by node id
    record State(int leader, long term, long committedIndex, List<VoterStatus> voterStatuses) {

        public static final State UNKNOWN = new State(-1, 0, 0, List.of());

        public State {
            voterStatuses = List.copyOf(voterStatuses);
        }

        /// The ids of the voters, in ascending order.
        public List<Integer> voters() {
            return voterStatuses.stream().map(VoterStatus::node).toList();
        }

        /// The voters that others may rely on. Raft has the new voters from the start of a change, although it
        /// needs a majority of the previous voters until the end. Only then does the controller record them.
        ///
        /// @param recorded the voters in the metadata, which never has the even number during a handover
        public List<Integer> settledVoters(List<Integer> recorded) {
            return recorded.contains(leader) && voterStatuses.size() % 2 == 1 ? recorded : voters();
        }

        /// How long ago a majority of the voters, including the leader, was in contact with the leader. Only known
        /// on the leader.
        public long contactAgeMs() {
            return voterStatuses.stream()
                    .map(VoterStatus::contactAgeMs)
                    .sorted()
                    .skip(voterStatuses.size() / 2)
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
        }
    }

    /// The state of one voter.
    ///
    /// @param index        the latest committed index that the voter has reported, -1 when unknown
    /// @param contactAgeMs how long ago the leader was in contact with it; only known on the leader
    record VoterStatus(int node, long index, long contactAgeMs) {}

    /// Opens the log and starts reading, from the latest snapshot on.
    ///
    /// @throws IOException when the log cannot be opened; nothing is left running then
    void start(Reader reader) throws IOException;

    /// Proposes an entry for the end of the log. The proposals of one thread are tried in their order, but any of
    /// them may be lost, even if a later one is committed.
    ///
    /// @param entry at most [#maxEntryBytes] long
    /// @param loop  the executor on which the promise completes
    Promise<Outcome> propose(byte[] entry, Executor loop);

    /// Replaces the set of voters. Only the leader can do so. New voters must have opened their logs before; they
    /// catch up before they count towards the majority. The change may not complete before another entry is
    /// proposed.
    ///
    /// @param loop the executor on which the promise completes
    Promise<Outcome> changeVoters(List<Integer> nodes, Executor loop);

    /// Starts an election at once, without waiting for the election timeout, because the leader is known to have
    /// ended or to be cut off.
    void startElection();

    /// The leader that this voter still follows, although it has been silent for the configured election timeout.
    default OptionalInt overdueLeader() {
        return OptionalInt.empty();
    }

    /// For how long this voter waits for others at present; zero if responses need no more time than usual.
    default Duration electionTimeout() {
        return Duration.ZERO;
    }

    /// Asks another voter to become the leader, because this node is sick or is about to stop.
    /// Does nothing if this node is not the leader. It may fail, and must not be called on an event loop.
    ///
    /// @param candidates the nodes that may lead
    void transferLeadership(List<Integer> candidates);

    /// The current state; [State#UNKNOWN] while the log is not open.
    State state();

    /// Whether the log has stopped by itself. To vote again, this node has to open a new one.
    boolean hasEnded();

    /// Handles a message that the [RaftTransport] of another voter sent. Must not be called on an event loop.
    ///
    /// @return the response
    /// @throws IOException when this node is not a voter, or cannot respond now
    ByteBuffer handleMessage(ByteBuffer message) throws IOException;

    /// The maximum size of an entry.
    int maxEntryBytes();

    /// Closes the log. Pending proposals are lost. Later calls do nothing.
    @Override
    void close();
}
