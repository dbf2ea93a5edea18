package io.millrace.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.model.PartitionId;
import io.millrace.rpc.replication.DurableOffset;
import io.millrace.rpc.replication.DurableOffsetsMessage;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Encoding and decoding of join tokens and message bodies.
class MessageFormatsTest {

    @Test
    void hexadecimalDigitsAreAKey() {
        var key = ClusterKey.parse("000102030405060708090a0b0c0d0e0f101112131415161718191A1B1C1D1E1F");
        assertEquals("millrace-AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh-RJn6K", key.token());
    }

    @Test
    void aKeyCanBeParsedFromItsToken() {
        var key = ClusterKey.random(new SecureRandom());
        var token = key.token();
        assertEquals(key, ClusterKey.parse("  " + token + "\n"));
        assertEquals(token, ClusterKey.parse(token).token());
        assertNotEquals(key, ClusterKey.random(new SecureRandom()));
        assertFalse(key.toString().contains(token.substring(10, 20)));
    }

    @Test
    void aTokenWithACopyingErrorIsRejected() {
        var token = ClusterKey.random(new SecureRandom()).token();
        for (int i = 0; i < token.length(); i++) {
            char other = token.charAt(i) == 'A' ? 'B' : 'A';
            var slip = token.substring(0, i) + other + token.substring(i + 1);
            var refused = assertThrows(IllegalArgumentException.class, () -> ClusterKey.parse(slip));
            assertFalse(
                    String.valueOf(refused.getMessage()).contains(token.substring(15, 25)),
                    "the message contains the token");
        }
        assertThrows(IllegalArgumentException.class, () -> ClusterKey.parse(""));
        assertThrows(IllegalArgumentException.class, () -> ClusterKey.parse(token + "A"));
        assertThrows(IllegalArgumentException.class, () -> ClusterKey.parse(token.replace(token.charAt(20), '?')));
    }

    @Test
    void durableOffsetsSurviveEncodingAndDecoding() {
        var ends = List.of(
                new DurableOffset(new PartitionId(Uuid.randomUuid(), 0), 0, 0),
                new DurableOffset(new PartitionId(Uuid.randomUuid(), 77), 5, Long.MAX_VALUE));
        var bytes = ByteBuffer.allocate(DurableOffsetsMessage.sizeBytes(ends));
        DurableOffsetsMessage.encode(ends, bytes);
        assertFalse(bytes.hasRemaining());
        assertEquals(ends, DurableOffsetsMessage.decode(bytes.flip()));
        assertEquals(List.of(), DurableOffsetsMessage.decode(ByteBuffer.allocate(0)));
        assertThrows(IllegalArgumentException.class, () -> DurableOffsetsMessage.decode(ByteBuffer.allocate(31)));
    }

    @Test
    void apiKeysAreUnique() {
        for (var api : PeerApi.values()) assertEquals(api, PeerApi.forKey(api.key()));
        assertThrows(IllegalArgumentException.class, () -> PeerApi.forKey((short) 20_002));
    }
}
