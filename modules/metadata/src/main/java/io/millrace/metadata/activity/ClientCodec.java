package io.millrace.metadata.activity;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.VersionedMessage;
import io.millrace.model.activity.ClientError;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.ClientReport;
import io.millrace.model.activity.KeyReport;
import io.millrace.model.activity.ReaderReport;
import io.millrace.model.activity.Throttling;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/// Encodes [ClientQuery] and its answer. The layout of a version never changes. Decoding throws an
/// [UnreadableRecordException] when the bytes are invalid, or were sent by a newer release.
public final class ClientCodec {

    private static final VersionedMessage QUERY = new VersionedMessage("a question about clients", 1);
    private static final VersionedMessage ANSWER = new VersionedMessage("an answer about clients", 1);
    private static final VersionedMessage READERS = new VersionedMessage("an answer about readers", 1);
    private static final VersionedMessage KEYS = new VersionedMessage("an answer about keys", 1);
    private static final int TYPE = 1;

    private ClientCodec() {}

    public static byte[] encode(ClientQuery query) {
        var out = new FieldWriter();
        out.text(query.user());
        out.list(query.topics(), out::text);
        out.text(query.group());
        return QUERY.encode(TYPE, out);
    }

    public static byte[] encode(ClientQuery.Answer answer) {
        var out = new FieldWriter();
        out.list(answer.clients(), client -> write(client, out));
        out.flag(answer.isComplete());
        out.flag(answer.hasAllUsers());
        return ANSWER.encode(TYPE, out);
    }

    public static ClientQuery decodeQuery(ByteBuffer bytes) {
        return QUERY.decode(bytes, (type, in) -> {
            if (type != TYPE) throw QUERY.unknownTypeError(type);
            return new ClientQuery(in.text(), in.list(in::text), in.text());
        });
    }

    public static ClientQuery.Answer decodeAnswer(ByteBuffer bytes) {
        return ANSWER.decode(bytes, (type, in) -> {
            if (type != TYPE) throw ANSWER.unknownTypeError(type);
            return new ClientQuery.Answer(in.list(() -> readClient(in)), in.flag(), in.flag());
        });
    }

    public static byte[] encodeReaders(List<ReaderReport> readers) {
        var out = new FieldWriter();
        out.list(readers, reader -> {
            write(reader.identity(), out);
            out.flag(reader.seeksGroup());
            out.map(
                    new TreeMap<>(reader.firstOffsets()),
                    out::text,
                    offsets -> out.map(new TreeMap<>(offsets), index -> out.number(index), out::number));
        });
        return READERS.encode(TYPE, out);
    }

    public static List<ReaderReport> decodeReaders(ByteBuffer bytes) {
        return READERS.decode(bytes, (type, in) -> {
            if (type != TYPE) throw READERS.unknownTypeError(type);
            return in.list(() -> new ReaderReport(
                    readIdentity(in), in.flag(), in.map(in::text, () -> in.map(in::number, in::longNumber))));
        });
    }

    /// The answer to a [ClientQuery] in the tag `KEYS` of DescribeCluster.
    public static byte[] encodeKeys(List<KeyReport> reports) {
        var out = new FieldWriter();
        out.list(reports, report -> {
            write(report.identity(), out);
            out.text(report.topic());
            out.list(report.partitioners(), out::text);
            List.of(report.keys(), report.ageMs(), report.movedKeyAgeMs()).forEach(out::number);
            out.flag(report.isUnacknowledged());
        });
        return KEYS.encode(TYPE, out);
    }

    public static List<KeyReport> decodeKeys(ByteBuffer bytes) {
        return KEYS.decode(bytes, (type, in) -> {
            if (type != TYPE) throw KEYS.unknownTypeError(type);
            return in.list(() -> new KeyReport(
                    readIdentity(in),
                    in.text(),
                    in.list(in::text),
                    in.longNumber(),
                    in.longNumber(),
                    in.longNumber(),
                    in.flag()));
        });
    }

    private static ClientIdentity readIdentity(FieldReader in) {
        return new ClientIdentity(in.text(), in.text(), in.text(), in.text(), in.text());
    }

    private static void write(ClientIdentity who, FieldWriter out) {
        List.of(who.principal(), who.clientId(), who.address(), who.software(), who.version())
                .forEach(out::text);
    }

    private static void write(ClientReport client, FieldWriter out) {
        write(client.identity(), out);
        var presence = client.presence();
        out.list(presence.nodes(), node -> out.number(node));
        out.number(presence.connections());
        out.flag(presence.isReaderConnected());
        List.of(presence.ageMs(), presence.idleMs(), presence.fetchIdleMs(), presence.commitIdleMs())
                .forEach(out::number);
        var rates = client.rates();
        List.of(rates.requests(), rates.producedBytes(), rates.fetchedBytes()).forEach(out::doubleNumber);
        out.list(client.names().writes(), out::text);
        out.list(client.names().reads(), out::text);
        out.list(client.names().groups(), out::text);
        out.list(client.errors(), error -> write(error, out));
        out.optional(client.throttling(), throttling -> write(throttling, out));
    }

    private static void write(ClientError error, FieldWriter out) {
        out.text(error.kind().api());
        out.number(error.kind().code().code());
        out.text(error.kind().topic());
        out.text(error.kind().group());
        out.text(error.message());
        out.number(error.count());
        out.number(error.ageMs());
        out.flag(error.isDenied());
    }

    private static void write(Throttling throttling, FieldWriter out) {
        out.text(throttling.quota());
        out.doubleNumber(throttling.limit());
        out.optional(throttling.user(), out::text);
        out.optional(throttling.clientId(), out::text);
        out.number(throttling.pausedMs());
        out.number(throttling.ageMs());
    }

    private static ClientReport readClient(FieldReader in) {
        return new ClientReport(
                readIdentity(in),
                new ClientReport.Presence(
                        in.list(in::number),
                        in.number(),
                        in.flag(),
                        in.longNumber(),
                        in.longNumber(),
                        in.longNumber(),
                        in.longNumber()),
                new ClientReport.Rates(in.doubleNumber(), in.doubleNumber(), in.doubleNumber()),
                new ClientReport.Names(in.list(in::text), in.list(in::text), in.list(in::text)),
                in.list(() -> readError(in)),
                in.optional(() -> readThrottling(in)));
    }

    private static ClientError readError(FieldReader in) {
        var kind = new ClientError.Kind(in.text(), Errors.forCode((short) in.number()), in.text(), in.text());
        return new ClientError(kind, in.text(), in.longNumber(), in.longNumber(), in.flag());
    }

    private static Throttling readThrottling(FieldReader in) {
        return new Throttling(
                in.text(),
                in.doubleNumber(),
                in.optional(in::text),
                in.optional(in::text),
                in.longNumber(),
                in.longNumber());
    }
}
