package io.millrace.quorum.log;

import java.io.IOException;
import java.util.concurrent.Executor;

/// Stores the Raft log of this node while it is a voter, and provides threads for calls that block on it.
///
/// The implementation is a directory of Apache Ratis with platform threads
/// ([io.millrace.quorum.ratis.RatisStorage]); the simulator has its own.
public interface VoterStorage extends Executor, AutoCloseable {

    /// Whether there is a log from before the last restart. Must not be called on an event loop.
    boolean hasLog();

    /// Whether there is enough disk space to open a log. Must not be called on an event loop.
    ///
    /// @throws IOException when the free space cannot be read
    boolean hasSpace() throws IOException;

    /// Returns the existing log, or a new one. It is not started yet.
    ///
    /// @param mayBootstrap whether a new log may start with this node as the only voter. Otherwise it waits until
    ///                     the leader adds this node
    /// @param transport    sends messages to other voters
    MetadataLog createLog(boolean mayBootstrap, RaftTransport transport);

    /// Deletes a closed log. If it stayed, the node could vote again after a restart although it is not a voter.
    /// Must not be called on an event loop.
    ///
    /// @throws IOException when something of it is left
    void deleteLog() throws IOException;

    /// Keeps the closed log under another name, and leaves an empty log, which the leader fills.
    void setLogAside() throws IOException;

    /// Runs `work`, which may block, on a thread of its own.
    @Override
    void execute(Runnable work);

    /// Accepts no more work. Running work continues.
    @Override
    void close();
}
