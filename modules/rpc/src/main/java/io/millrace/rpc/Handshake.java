package io.millrace.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.config.HostPort;
import java.nio.ByteBuffer;
import java.security.SecureRandom;

/// The first message that each side of a connection between nodes sends, and the rules of their mutual
/// authentication.
///
/// 1. The client sends its identity and a nonce (HANDSHAKE). The server responds with its own.
/// 2. Both encrypt the connection with TLS.
/// 3. The client proves that it knows the cluster key (AUTHENTICATE). Only then does the server prove the same.
///
/// A proof is an HMAC over both handshakes, the side that sends it, and the keying material of the encrypted
/// connection. So it cannot be replayed on another connection, used between other nodes, or reflected to its
/// sender. Somebody between the two nodes, who has an encrypted connection with each of them, cannot use the proof
/// of one for the other.
///
/// While the token is being replaced, a client sends a proof for each of its two keys, and the server proves a key
/// that both have. A client that gets the next key later sends its proofs again, one-way, so that its connection
/// outlasts the replacement.
///
/// Releases 0.1 and older do not encrypt. Others say that they do with the first bytes of the nonce. As all
/// releases include the nonce in the proofs, nobody can remove that on the way and have two nodes connect without
/// encryption. A cluster whose feature level these releases do not support refuses them.
///
/// Fields were added at the end, where older releases ignore them: the feature level, and then in requests the
/// [LoopAffinity]. Another one has to follow these.
///
/// @param identity the sender
/// @param nonce    random bytes, new for each connection
record Handshake(PeerIdentity identity, ByteBuffer nonce) {

    /// The side that sends a proof. Its code is part of the HMAC.
    enum Side {
        CLIENT(1),
        SERVER(2);

        private final byte code;

        Side(int code) {
            this.code = (byte) code;
        }
    }

    /// Largest frame before authentication. It limits the memory that an unauthenticated peer can use.
    static final int MAX_FRAME_BYTES = 64 << 10;

    /// Connections that are not authenticated after this time are closed.
    static final long TIMEOUT_NS = 10_000_000_000L;

    static final int NONCE_BYTES = 32;

    /// For the key in use and the next key.
    static final int MAX_PROOFS = 2;

    /// How the nonce of a node begins that encrypts connections. The rest is random.
    private static final ByteBuffer ENCRYPTS =
            ByteBuffer.wrap("with TLS".getBytes(UTF_8)).asReadOnlyBuffer();

    /// The highest feature level of releases that do not encrypt connections.
    private static final int MAX_LEVEL_WITHOUT_TLS = 2;

    /// The keying material of a connection that is not encrypted.
    static final byte[] NOT_ENCRYPTED = {};

    static Handshake of(PeerIdentity identity, SecureRandom random) {
        var nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        return new Handshake(
                identity, ByteBuffer.wrap(nonce).put(ENCRYPTS.duplicate()).rewind());
    }

    /// @throws IllegalArgumentException when the bytes are not a handshake
    static Handshake read(ByteBuffer buffer) {
        int nodeId = buffer.getInt();
        var clusterId = readText(buffer);
        var address = new HostPort(readText(buffer), buffer.getInt());
        var nonce = new byte[NONCE_BYTES];
        buffer.get(nonce);
        int maxLevel = buffer.hasRemaining() ? buffer.getShort() : PeerIdentity.INITIAL_LEVEL;
        if (!encrypts(ByteBuffer.wrap(nonce))) maxLevel = Math.min(maxLevel, MAX_LEVEL_WITHOUT_TLS);
        return new Handshake(new PeerIdentity(nodeId, clusterId, address, maxLevel), ByteBuffer.wrap(nonce));
    }

    /// Whether the sender encrypts connections.
    boolean encrypts() {
        return encrypts(nonce);
    }

    private static boolean encrypts(ByteBuffer nonce) {
        return nonce.slice(0, ENCRYPTS.capacity()).equals(ENCRYPTS);
    }

    void write(ByteBuffer buffer) {
        writeProven(buffer);
        buffer.putShort((short) identity.maxLevel());
    }

    int sizeBytes() {
        return provenSizeBytes() + Short.BYTES;
    }

    /// The part that all releases send, and that all proofs cover.
    private void writeProven(ByteBuffer buffer) {
        buffer.putInt(identity.nodeId());
        writeText(identity.clusterId(), buffer);
        writeText(identity.clusterAddress().host(), buffer);
        buffer.putInt(identity.clusterAddress().port()).put(nonce.duplicate());
    }

    private int provenSizeBytes() {
        int texts = textSizeBytes(identity.clusterId())
                + textSizeBytes(identity.clusterAddress().host());
        return Integer.BYTES + texts + Integer.BYTES + NONCE_BYTES;
    }

    /// The proof with which `side` authenticates itself.
    ///
    /// @param keyingMaterial of the encrypted connection, or [#NOT_ENCRYPTED]
    static byte[] proof(ClusterKey key, Side side, Handshake client, Handshake server, byte[] keyingMaterial) {
        var message =
                ByteBuffer.allocate(1 + client.provenSizeBytes() + server.provenSizeBytes() + keyingMaterial.length);
        message.put(side.code);
        client.writeProven(message);
        server.writeProven(message);
        return key.hmac(message.put(keyingMaterial).flip());
    }

    /// Why two nodes must not connect, even with the same cluster key; empty when they may. Both sides log this
    /// sentence, so it names both nodes.
    static String incompatibility(PeerIdentity client, PeerIdentity server) {
        if (areOfDifferentClusters(client, server)) {
            return "%s belongs to cluster %s, and %s to cluster %s"
                    .formatted(describe(client), client.clusterId(), describe(server), server.clusterId());
        }
        if (client.nodeId() >= 0
                && client.nodeId() == server.nodeId()
                && !client.clusterAddress().equals(server.clusterAddress())) {
            return "there are two nodes with id %d, at %s and at %s; was a data folder copied?"
                    .formatted(client.nodeId(), client.clusterAddress(), server.clusterAddress());
        }
        return "";
    }

    /// A node that has not joined a cluster yet is of none.
    static boolean areOfDifferentClusters(PeerIdentity client, PeerIdentity server) {
        return !client.clusterId().isEmpty()
                && !server.clusterId().isEmpty()
                && !client.clusterId().equals(server.clusterId());
    }

    /// Why this node must not exchange requests with `other`, whose release cannot read the metadata of the
    /// cluster; empty when it can.
    ///
    /// @param clusterLevel the feature level of the cluster, as far as this node knows it
    static String outdatedRelease(PeerIdentity other, PeerIdentity self, int clusterLevel) {
        return other.maxLevel() >= clusterLevel
                ? ""
                : "%s runs an older release of Millrace, which cannot read the metadata of this cluster; start it with the release that %s runs"
                        .formatted(describe(other), describe(self));
    }

    /// Why the client must not send the requests for node `expected` to `server`; empty when it is that node.
    static String otherNode(int expected, PeerIdentity client, PeerIdentity server) {
        if (server.nodeId() == expected) return "";
        // a loopback address names another node on every machine, so it does not show that one is lost
        boolean isOnOneMachine =
                client.nodeId() != server.nodeId() && client.clusterAddress().isLoopback();
        if (server.clusterAddress().isLoopback() && !isOnOneMachine)
            return "node %d has the address of node %d now, %s, which other machines cannot reach: start both nodes with the --listen that they had"
                    .formatted(server.nodeId(), expected, server.clusterAddress());
        return "node %d has the address of node %d now; if node %2$d is lost, remove it: millrace node remove %2$d"
                .formatted(server.nodeId(), expected);
    }

    /// The refusal after an invalid proof.
    static String keyMismatch(PeerIdentity client, PeerIdentity server) {
        return "%s and %s have different keys; a node that is to join a cluster is started with the join token of that cluster, which may have been replaced"
                .formatted(describe(client), describe(server));
    }

    /// The refusal of a new node that has only the next key. It could use nothing that is derived from the key in
    /// use.
    static String keyNotInUse(PeerIdentity server) {
        return "%s does not use this token yet; first finish its replacement: millrace cluster replace-token --finish"
                .formatted(describe(server));
    }

    static String describe(PeerIdentity identity) {
        if (identity.clusterAddress().host().isEmpty()) return "the new node";
        return (identity.nodeId() < 0 ? "the new node at " : "node " + identity.nodeId() + " at ")
                + identity.clusterAddress();
    }

    static int textSizeBytes(String text) {
        return Short.BYTES + text.getBytes(UTF_8).length;
    }

    static void writeText(String text, ByteBuffer buffer) {
        var bytes = text.getBytes(UTF_8);
        buffer.putShort((short) bytes.length).put(bytes);
    }

    /// @throws IllegalArgumentException when the text has control characters, which must not get into the log
    static String readText(ByteBuffer buffer) {
        var bytes = new byte[Short.toUnsignedInt(buffer.getShort())];
        buffer.get(bytes);
        var text = new String(bytes, UTF_8);
        if (text.chars().anyMatch(Character::isISOControl))
            throw new IllegalArgumentException("a string in the handshake has control characters");
        return text;
    }
}
