package io.millrace.request;

import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.controller.KafkaConfigSchema;
import io.millrace.metadata.image.Endpoint;
import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.quorum.log.MetadataLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A metadata log in memory with one voter, which commits every entry immediately.
public final class MemoryLog implements MetadataLog {

    private @Nullable Reader reader;
    private long index;

    /// A quorum on such a log: a cluster of node 7 only, without topics.
    public static Quorum quorum() throws IOException {
        var loop = new ImmediateLoop();
        var controller = new Controller(new KafkaConfigSchema());
        var quorum = Quorum.start(
                new MemoryLog(), controller, "the-cluster", loop, ImmediateLoop.CLOCK, Duration.ofSeconds(10));
        var endpoints = List.of(new Endpoint(TestRequests.LISTENER, "example.org", 9092, "PLAINTEXT"));
        var register = new RegisterNode(7, Uuid.ONE_UUID, Uuid.ONE_UUID, "", endpoints, true);
        var _ = quorum.submit(register, loop).value();
        var _ = quorum.submit(new ActivateNode(7, Uuid.ONE_UUID), loop).value();
        return quorum;
    }

    @Override
    public void start(Reader first) {
        reader = first;
        first.onBecameLeader(1);
    }

    @Override
    public Promise<Outcome> propose(byte[] entry, Executor loop) {
        var to = Objects.requireNonNull(reader);
        to.apply(++index, entry);
        to.onCaughtUp();
        return Promise.completed(new Committed(index));
    }

    @Override
    public Promise<Outcome> changeVoters(List<Integer> nodes, Executor loop) {
        return Promise.completed(new Lost("node 7 is the only voter"));
    }

    @Override
    public void transferLeadership(List<Integer> candidates) {}

    @Override
    public void startElection() {}

    @Override
    public boolean hasEnded() {
        return false;
    }

    @Override
    public State state() {
        return new State(7, 1, index, List.of(new VoterStatus(7, index, 0)));
    }

    /// There are no other voters.
    @Override
    public ByteBuffer handleMessage(ByteBuffer message) throws IOException {
        throw new IOException("there are no other voters");
    }

    @Override
    public int maxEntryBytes() {
        return 1 << 20;
    }

    @Override
    public void close() {}
}
