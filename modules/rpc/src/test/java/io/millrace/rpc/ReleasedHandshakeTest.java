package io.millrace.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.config.HostPort;
import io.millrace.rpc.Handshake.Side;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/// Handshakes and proofs with the bytes of release 0.1. Nodes of that release stay in the cluster during an
/// upgrade only as long as this release reads and computes the same.
class ReleasedHandshakeTest {

    private static final HexFormat HEX = HexFormat.of();
    private static final ClusterKey KEY = ClusterKey.parse("millrace-AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh-RJn6K");

    private static final String CLIENT = "00000001" // node id
            + "00046d696c6c" // cluster id
            + "000831302e302e302e3100002385" // address
            + "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"; // nonce

    private static final String SERVER = "00000002" // node id
            + "00046d696c6c" // cluster id
            + "000831302e302e302e3200002386" // address
            + "bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb"; // nonce

    private static final String CLIENT_PROOF = "73fddf1e6e1575c387857f2b436d16baf9bd47aae7b8fbf509d9343ed63c50c9";
    private static final String SERVER_PROOF = "a48f63b7daa300cdd0e5c71301ba62aef2d248e9ad27d98ba7fd384a66ec6147";

    private static Handshake read(String hex) {
        return Handshake.read(ByteBuffer.wrap(HEX.parseHex(hex)));
    }

    private static String proof(Side side) {
        return HEX.formatHex(Handshake.proof(KEY, side, read(CLIENT), read(SERVER), Handshake.NOT_ENCRYPTED));
    }

    @Test
    void aHandshakeOfRelease01IsUnderstood() {
        assertEquals(
                new PeerIdentity(1, "mill", new HostPort("10.0.0.1", 9093), PeerIdentity.INITIAL_LEVEL),
                read(CLIENT).identity());
    }

    /// Release 0.1 ignores what follows.
    @Test
    void aHandshakeBeginsAsInRelease01() {
        var handshake = read(SERVER);
        var written = ByteBuffer.allocate(handshake.sizeBytes());
        handshake.write(written);
        assertEquals(SERVER, HEX.formatHex(written.array(), 0, SERVER.length() / 2));
    }

    @Test
    void theProofsAreThoseOfRelease01() {
        assertEquals(CLIENT_PROOF, proof(Side.CLIENT));
        assertEquals(SERVER_PROOF, proof(Side.SERVER));
    }
}
