package io.millrace.metadata.image;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import java.util.List;

/// Encodes the parts of the [Provenance], for the metadata log and for commands.
public final class ProvenanceCodec {

    /// The position is the code: never reorder them.
    private static final List<DeadLetterSource.Kind> KINDS =
            List.of(DeadLetterSource.Kind.CONSUMED, DeadLetterSource.Kind.DEAD_LETTERS, DeadLetterSource.Kind.CLAIMED);

    private ProvenanceCodec() {}

    public static void write(DeadLetterSource source, FieldWriter out) {
        out.choice(source.kind(), KINDS);
        out.text(source.group());
        out.text(source.topic());
        out.uuid(source.topicId());
        out.text(source.view());
    }

    public static DeadLetterSource source(FieldReader in) {
        return new DeadLetterSource(in.choice(KINDS), in.text(), in.text(), in.uuid(), in.text());
    }

    public static void write(DeadLetterSources sources, FieldWriter out) {
        out.flag(sources.isAutomatic());
        out.list(sources.all(), source -> write(source, out));
        ValueCodecs.ids(sources.scannedPartitions(), out);
    }

    public static DeadLetterSources sources(FieldReader in) {
        return new DeadLetterSources(in.flag(), in.list(() -> source(in)), ValueCodecs.ids(in));
    }
}
