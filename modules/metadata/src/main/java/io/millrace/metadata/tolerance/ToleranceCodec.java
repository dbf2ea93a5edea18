package io.millrace.metadata.tolerance;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.metadata.layout.VersionedMessage;
import io.millrace.model.tolerance.Risk;
import io.millrace.model.tolerance.ToleranceReport;
import java.nio.ByteBuffer;
import java.util.List;

/// Encodes a [ToleranceReport]. The layout of a version never changes.
public final class ToleranceCodec {

    private static final VersionedMessage REPORT = new VersionedMessage("a report on fault tolerance", 1);
    private static final int TYPE = 1;
    private static final List<Risk.Reason> REASONS = List.of(Risk.Reason.values());
    private static final List<Risk.Remedy> REMEDIES = List.of(Risk.Remedy.values());

    private ToleranceCodec() {}

    /// The contents of the tagged field.
    public static byte[] encode(ToleranceReport report) {
        var out = new FieldWriter();
        out.list(report.nodes(), id -> out.number(id));
        out.list(report.racks(), out::text);
        out.list(report.risks(), risk -> {
            out.choice(risk.reason(), REASONS);
            out.choice(risk.remedy(), REMEDIES);
            out.list(risk.nodes(), id -> out.number(id));
            out.list(risk.racks(), out::text);
            out.number(risk.partitions());
            out.list(risk.topics(), out::text);
        });
        return REPORT.encode(TYPE, out);
    }

    /// @throws UnreadableRecordException when the bytes are invalid, or were sent by a newer release
    public static ToleranceReport decode(ByteBuffer bytes) {
        return REPORT.decode(bytes, (type, in) -> {
            if (type != TYPE) throw REPORT.unknownTypeError(type);
            return new ToleranceReport(in.list(in::number), in.list(in::text), in.list(() -> readRisk(in)));
        });
    }

    private static Risk readRisk(FieldReader in) {
        return new Risk(
                in.choice(REASONS),
                in.choice(REMEDIES),
                in.list(in::number),
                in.list(in::text),
                in.number(),
                in.list(in::text));
    }
}
