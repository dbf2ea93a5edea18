package io.millrace.rpc;

import io.millrace.net.Connection;
import io.millrace.net.Loop;
import io.millrace.rpc.Handshake.Side;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/// The server side of the [Handshake] on one connection. Belongs to the event loop of the connection.
///
/// The client must send HANDSHAKE and AUTHENTICATE, once each and in this order, the latter encrypted unless it is
/// of a release that does not encrypt. Anything else closes the connection, and so does the timeout.
final class ServerHandshake {

    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final ClusterKey key;
    private final Connection connection;
    private final Loop.Timer deadline;
    private @Nullable Handshake clientHandshake;
    private @Nullable Handshake serverHandshake;
    private @Nullable PeerIdentity authenticatedPeer;
    private String refusal = "";

    ServerHandshake(ClusterKey key, Connection connection) {
        this.key = key;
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

    /// Handles the client's proof. The response has a refusal, which is empty when the proof is valid, and then
    /// the proof of this node.
    ByteBuffer onAuthenticate(ByteBuffer proof) {
        if (clientHandshake == null || serverHandshake == null)
            throw new IllegalArgumentException("a proof without a handshake");
        if (!refusal.isEmpty()) throw new IllegalArgumentException("a request after the refusal");
        var received = new byte[ClusterKey.PROOF_BYTES];
        proof.get(received);
        var keyingMaterial = clientHandshake.encrypts() ? connection.keyingMaterial() : Handshake.NOT_ENCRYPTED;
        boolean isValid = MessageDigest.isEqual(
                Handshake.proof(key, Side.CLIENT, clientHandshake, serverHandshake, keyingMaterial), received);
        if (isValid) {
            authenticatedPeer = clientHandshake.identity();
            deadline.cancel();
        } else {
            refusal = Handshake.keyMismatch(clientHandshake.identity(), serverHandshake.identity());
        }
        var serverProof = isValid
                ? ByteBuffer.wrap(Handshake.proof(key, Side.SERVER, clientHandshake, serverHandshake, keyingMaterial))
                : EMPTY.duplicate();
        var response = ByteBuffer.allocate(Handshake.textSizeBytes(refusal) + serverProof.remaining());
        Handshake.writeText(refusal, response);
        return response.put(serverProof).flip();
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
