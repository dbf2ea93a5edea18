package io.millrace.quorum.balance;

import io.millrace.metadata.controller.LogPosition;
import io.millrace.metadata.image.ValueCodecs;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// What a node reports about its replicas of the partitions without a leader.
///
/// @param isOpening whether the node is still opening logs, which are missing here
public record LogReport(Map<PartitionId, LogPosition> logs, boolean isOpening) {

    /// Of a node that does not respond.
    static final LogReport NONE = new LogReport(Map.of(), false);

    public ByteBuffer encode() {
        var out = new FieldWriter();
        out.list(logs.entrySet(), entry -> {
            var log = entry.getValue();
            ValueCodecs.write(entry.getKey(), out);
            out.number(log.startOffset());
            out.number(log.endOffset());
            out.number(log.lastEpoch());
            out.number(log.highWatermark());
            out.flag(log.isIntact());
            out.number(log.readableEnd());
            out.list(log.epochEnds().entrySet(), end -> {
                out.number(end.getKey().intValue());
                out.number(end.getValue().longValue());
            });
        });
        out.flag(isOpening);
        return ByteBuffer.wrap(out.toBytes());
    }

    static LogReport decode(ByteBuffer bytes) {
        var in = new FieldReader(bytes.slice());
        var logs = new LinkedHashMap<PartitionId, LogPosition>();
        for (int remaining = in.count(); remaining > 0; remaining--)
            logs.put(
                    ValueCodecs.partitionId(in),
                    new LogPosition(
                            in.longNumber(),
                            in.longNumber(),
                            in.number(),
                            in.longNumber(),
                            in.flag(),
                            in.longNumber(),
                            epochEnds(in)));
        return new LogReport(logs, in.flag());
    }

    private static Map<Integer, Long> epochEnds(FieldReader in) {
        var ends = new TreeMap<Integer, Long>();
        for (int remaining = in.count(); remaining > 0; remaining--) ends.put(in.number(), in.longNumber());
        return ends;
    }
}
