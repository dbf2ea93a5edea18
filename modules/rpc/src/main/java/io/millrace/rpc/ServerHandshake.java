package io.millrace.rpc;

import static java.util.Objects.requireNonNull;

import io.millrace.net.Connection;
import io.millrace.net.Loop;
import io.millrace.rpc.Handshake.Side;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The server side of the [Handshake] on one connection. Belongs to the event loop of the connection.
///
/// The client must send HANDSHAKE and AUTHENTICATE, once each and in this order, the latter encrypted unless it is
/// of a release that does not encrypt. Anything else closes the connection, and so does the timeout.
final class ServerHandshake {

    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final KeyRing keys;
    private final Connection connection;
    private final Loop.Timer deadline;
    private @Nullable Handshake clientHandshake;
    private @Nullable Handshake serverHandshake;
    private @Nullable PeerIdentity authenticatedPeer;
    private String refusal = "";
    private byte[] keyingMaterial = Handshake.NOT_ENCRYPTED;

    /// The latest proofs of the client. One may be for a key that this node gets only later.
    private List<byte[]> proofs = List.of();

    ServerHandshake(KeyRing keys, Connection connection) {
        this.keys = keys;
        this.connection = connection;
        deadline =
                connection.loop().schedule(Handshake.TIMEOUT_NS, () -> connection.close("not authenticated in time"));
    }

    /// Handles the client's handshake. The response has a refusal, which is empty when the two nodes may connect,
    /// and the handshake of this node.
    ///
    /// @param serverHandshake the handshake of this node, with a nonce for this connection
    /// @param clusterLevel    the feature level of the cluster, which the client must support
    ByteBuffer onHandshake(ByteBuffer request, Handshake serverHandshake, int clusterLevel) {
        if (clientHandshake != null) throw new IllegalArgumentException("a second handshake");
        var client = Handshake.read(request);
        clientHandshake = client;
        this.serverHandshake = serverHandshake;
        refusal = Handshake.incompatibility(client.identity(), serverHandshake.identity());
        if (refusal.isEmpty())
            refusal = Handshake.outdatedRelease(client.identity(), serverHandshake.identity(), clusterLevel);
        if (refusal.isEmpty() && client.encrypts()) connection.encrypt();
        var response = ByteBuffer.allocate(Handshake.textSizeBytes(refusal) + serverHandshake.sizeBytes());
        Handshake.writeText(refusal, response);
        serverHandshake.write(response);
        return response.flip();
    }

    /// Handles the client's proofs. The response has a refusal, which is empty when a proof is valid, and then
    /// the proof of this node for the same key.
    ByteBuffer onAuthenticate(ByteBuffer request) {
        if (clientHandshake == null || serverHandshake == null)
            throw new IllegalArgumentException("a proof without a handshake");
        if (!refusal.isEmpty()) throw new IllegalArgumentException("a request after the refusal");
        onProofs(request);
        if (clientHandshake.encrypts()) keyingMaterial = connection.keyingMaterial();
        var client = clientHandshake.identity();
        var known = keys.all();
        var key = known.stream().filter(this::isProved).findFirst();
        var serverProof = EMPTY.duplicate();
        if (key.isEmpty()) {
            refusal = Handshake.keyMismatch(client, serverHandshake.identity());
        } else if (client.nodeId() < 0 && !key.get().equals(known.getFirst())) {
            refusal = Handshake.keyNotInUse(serverHandshake.identity());
        } else {
            authenticatedPeer = client;
            deadline.cancel();
            serverProof = ByteBuffer.wrap(proof(key.get(), Side.SERVER));
        }
        var response = ByteBuffer.allocate(Handshake.textSizeBytes(refusal) + serverProof.remaining());
        Handshake.writeText(refusal, response);
        return response.put(serverProof).flip();
    }

    /// Replaces the proofs of the client.
    void onProofs(ByteBuffer request) {
        var received = new ArrayList<byte[]>();
        do {
            received.add(new byte[ClusterKey.PROOF_BYTES]);
            request.get(received.getLast());
        } while (request.hasRemaining() && received.size() < Handshake.MAX_PROOFS);
        proofs = received;
    }

    /// Closes the connection unless the client has proved a key that this node still has.
    void closeUnlessProved() {
        if (keys.all().stream().noneMatch(this::isProved)) connection.close("the token of the cluster was replaced");
    }

    /// Runs [#closeUnlessProved] on the event loop of the connection. Any thread.
    void onKeysChanged() {
        connection.loop().execute(this::closeUnlessProved);
    }

    private boolean isProved(ClusterKey key) {
        var expected = proof(key, Side.CLIENT);
        return proofs.stream().anyMatch(proof -> MessageDigest.isEqual(expected, proof));
    }

    private byte[] proof(ClusterKey key, Side side) {
        return Handshake.proof(
                key, side, requireNonNull(clientHandshake), requireNonNull(serverHandshake), keyingMaterial);
    }

    /// The identity of the client, once it has authenticated itself.
    @Nullable
    PeerIdentity authenticatedPeer() {
        return authenticatedPeer;
    }

    /// The client, if it was refused because it belongs to another cluster.
    @Nullable
    PeerIdentity nodeOfOtherCluster() {
        if (clientHandshake == null || serverHandshake == null) return null;
        var client = clientHandshake.identity();
        return Handshake.areOfDifferentClusters(client, serverHandshake.identity()) ? client : null;
    }

    /// Why the client was refused; empty when it was not.
    String refusal() {
        return refusal;
    }

    void onClosed() {
        deadline.cancel();
    }
}
