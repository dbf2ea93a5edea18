package io.millrace.node.recovery;

import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.rpc.RpcCaller;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The part of a running node in the recovery of the quorum: it responds to `millrace cluster recover`, and leaves
/// its quorum for a later one.
public final class RecoveryParticipant {

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryParticipant.class);

    private final RecoveryFiles files;
    private final Quorum quorum;
    private final Executor blocking;
    private final CompletableFuture<Void> changed;

    /// Set by the main thread, read by the threads of requests.
    private volatile boolean isServing;

    /// @param blocking runs work with files
    /// @param changed  is completed when this node has to start again, in a later generation
    public RecoveryParticipant(RecoveryFiles files, Quorum quorum, Executor blocking, CompletableFuture<Void> changed) {
        this.changed = changed;
        this.files = files;
        this.quorum = quorum;
        this.blocking = blocking;
    }

    /// This node serves clients now.
    public void markServing() {
        isServing = true;
    }

    /// Handles [PeerApi#DESCRIBE_SURVIVOR]. The request is one byte: 1 if the metadata is wanted. A node with a
    /// quorum does not read its metadata, since there is nothing to recover.
    public Promise<ByteBuffer> onDescribe(RpcCaller caller, ByteBuffer request) {
        boolean isMetadataWanted = request.get() == 1;
        return respond(caller, () -> {
            boolean hasQuorum = hasQuorum();
            var metadata =
                    isMetadataWanted && !hasQuorum ? files.readAll(quorum.image()) : List.<SurvivingMetadata>of();
            return new SurvivorReport(
                            files.identity().nodeId(),
                            files.running(),
                            hasQuorum,
                            isServing,
                            quorum.peers().votersOfOwnLog(),
                            metadata)
                    .encode();
        });
    }

    /// Handles [PeerApi#RECOVER_QUORUM]; see [#recoverRequest]. The response is the reason of a refusal, or empty.
    public Promise<ByteBuffer> onRecover(RpcCaller caller, ByteBuffer request) {
        var next = new Generation(request.getInt(), request.getInt());
        byte[] metadata = new byte[request.remaining()];
        request.get(metadata);
        var response = respond(caller, () -> StandardCharsets.UTF_8.encode(tryEnter(next, metadata)));
        // the caller gets its response before the node closes its connections
        response.thenAccept(_ -> caller.connection().loop().execute(this::restartIfChanged));
        return response;
    }

    /// @param recovered the metadata of the new quorum, only for its voter
    static ByteBuffer recoverRequest(Generation next, Optional<SurvivingMetadata> recovered) {
        byte[] metadata = recovered.map(SurvivingMetadata::encode).orElse(new byte[0]);
        return ByteBuffer.allocate(2 * Integer.BYTES + metadata.length)
                .putInt(next.number())
                .putInt(next.voter())
                .put(metadata)
                .flip();
    }

    private String tryEnter(Generation next, byte[] metadata) {
        try {
            var recovered = metadata.length == 0
                    ? Optional.<SurvivingMetadata>empty()
                    : Optional.of(SurvivingMetadata.decode(metadata));
            return enter(next, recovered) ? "" : "it takes part in another recovery";
        } catch (IOException e) {
            LOG.error("this node cannot take part in {}", next, e);
            return "it cannot write to its data directory: " + e.getMessage();
        }
    }

    /// See [RecoveryFiles#enter]. Blocks.
    boolean enter(Generation next, Optional<SurvivingMetadata> recovered) throws IOException {
        if (!files.enter(next, quorum.image(), recovered)) return false;
        LOG.warn("the cluster has a new metadata quorum, by {}: this node leaves the old one, and starts again", next);
        return true;
    }

    void restartIfChanged() {
        if (files.hasChanged()) changed.complete(null);
    }

    boolean hasQuorum() {
        return quorum.peers().hadQuorumContactWithin(Quorum.MIN_SESSION_TIMEOUT, Long.MAX_VALUE);
    }

    private Promise<ByteBuffer> respond(RpcCaller caller, Supplier<ByteBuffer> work) {
        var response = new Promise<ByteBuffer>();
        var loop = caller.connection().loop();
        blocking.execute(() -> {
            var bytes = work.get();
            try {
                loop.execute(() -> response.complete(bytes));
            } catch (RejectedExecutionException e) {
                LOG.debug("this node stopped before it could respond about a recovery", e);
            }
        });
        return response;
    }

    RecoveryFiles files() {
        return files;
    }

    Quorum quorum() {
        return quorum;
    }

    Executor blocking() {
        return blocking;
    }
}
