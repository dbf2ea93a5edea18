package io.millrace.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.model.PartitionId;
import io.millrace.model.PurgePoint;
import io.millrace.net.OutboundFrame;
import io.millrace.rpc.replication.FetchPosition;
import io.millrace.rpc.replication.FollowerReport;
import io.millrace.rpc.replication.PushMessage;
import io.millrace.rpc.replication.PushedPartition;
import io.millrace.rpc.replication.PushedPartition.Ended;
import io.millrace.rpc.replication.PushedPartition.Records;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The bytes of [PushMessage] and [FollowerReport], which nodes of different releases exchange.
class StreamFormatsTest {

    private static final String PUSHED = """
            00000004
            0000000000000001 00000002 0000000000000009 0000000000000008 0000000000000007
                                      0000000000000006 0000000000000005
            0000000000000002 ffffffff 0000000000000000 0000000000000000 0000000000000000
                                      0000000000000000 0000000000000000
            0000000000000003 00000000 0000000000000009 0000000000000008 0000000000000007
                                      0000000000000006 0000000000000005
            0000000000000004 00000001 0000000000000009 0000000000000008 0000000000000007
                                      0000000000000006 0000000000000005
            aabb cc""";

    private static final FollowerReport REPORT = new FollowerReport(
            3,
            List.of(
                    new FollowerReport.Subscribe(
                            1, new FetchPosition(new PartitionId(new Uuid(2, 3), 4), 9, 5, 7, 6, 256)),
                    new FollowerReport.Progress(2, -1, 8),
                    new FollowerReport.Unsubscribe(3)));

    private static final String REPORTED = """
            00000003
            0000000000000001 00 0000000000000002 0000000000000003 00000004
                                0000000000000009 0000000000000005 00000007 00000006 00000100
            0000000000000002 01 ffffffffffffffff 0000000000000008
            0000000000000003 02""";

    private static ByteBuffer hex(String digits) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(digits.replaceAll("\\s", "")));
    }

    private static <R> List<PushedPartition<R>> entries(R first, R last) {
        var purged = new PurgePoint(6, 5);
        return List.of(
                new Records<R>(1, first, 9, 8, 7, purged),
                new Ended<R>(2),
                new Records<R>(3, null, 9, 8, 7, purged),
                new Records<R>(4, last, 9, 8, 7, purged));
    }

    @Test
    void aPushedFrameHasFixedBytesAndIsReadBack() throws IOException {
        var frame = PushMessage.encode(entries(new MemoryRegion(hex("aabb")), new MemoryRegion(hex("cc"))));
        var sent = ByteBuffer.allocate(1000);
        for (var part : frame.parts()) {
            switch (part) {
                case OutboundFrame.Bytes(var bytes) -> sent.put(bytes);
                case OutboundFrame.FileRegion region -> region.read(sent);
            }
        }
        assertEquals(hex("000000db ffffffff" + PUSHED), sent.flip());
        assertEquals(entries(hex("aabb"), hex("cc")), PushMessage.decode(sent.position(8)));
    }

    @Test
    void aPushedFrameOfAnotherSizeIsMalformed() {
        for (int size = 0; size < hex(PUSHED).limit(); size++)
            assertMalformedPush(hex(PUSHED).limit(size));
        assertMalformedPush(hex(PUSHED + "00"));
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, -2, -1, 0, 3, 5, Integer.MAX_VALUE})
    void aPushedFrameWithAWrongCountOrLengthIsMalformed(int wrong) {
        assertMalformedPush(hex(PUSHED).putInt(0, wrong));
        assertMalformedPush(hex(PUSHED).putInt(12, wrong));
    }

    private static void assertMalformedPush(ByteBuffer body) {
        assertThrows(IllegalArgumentException.class, () -> PushMessage.decode(body));
    }

    @Test
    void aReportHasFixedBytesAndIsReadBack() {
        assertEquals(
                hex(REPORTED),
                REPORT.encode(ByteBuffer.allocate(REPORT.sizeBytes())).rewind());
        assertEquals(REPORT, FollowerReport.decode(hex(REPORTED)));
    }

    @Test
    void aReportCanEndOnlyBetweenChanges() {
        var boundaries = List.of(4, 61, 86, 95);
        for (int size = 0; size <= REPORT.sizeBytes(); size++) {
            var body = hex(REPORTED).limit(size);
            int changes = boundaries.indexOf(size);
            if (changes < 0) assertThrows(IllegalArgumentException.class, () -> FollowerReport.decode(body));
            else
                assertEquals(
                        REPORT.changes().subList(0, changes),
                        FollowerReport.decode(body).changes());
        }
    }

    @Test
    void aReportWithAnUnknownChangeIsMalformed() {
        var body = hex("00000000 0000000000000001 03");
        assertThrows(IllegalArgumentException.class, () -> FollowerReport.decode(body));
    }
}
