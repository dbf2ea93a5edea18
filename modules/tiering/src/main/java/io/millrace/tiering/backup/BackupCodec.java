package io.millrace.tiering.backup;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.metadata.image.ValueCodecs;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.model.record.LogRecord;
import io.millrace.queue.sharestate.ShareStateField;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/// The format of a backup:
///
/// | Bytes | Contents |
/// |---|---|
/// | 4 | `MRBK` |
/// | 4 | the CRC-32C of all that follows |
/// | 4 | the version of the format |
/// | rest | the fields of the [Backup], compressed with zlib |
///
/// The checksum covers the version, so that damage is not taken for the work of a newer release.
/// Version 1 lacks the defaults of topics, and what share groups have skipped. Version 2 lacks the
/// [RecentHistory], and version 3 the whole state of share groups. A backup is written in the oldest version that
/// has all its parts.
public final class BackupCodec {

    /// The largest backup that is written or read, before and after compression.
    static final int MAX_BYTES = 1 << 30;

    private static final int MAGIC = 0x4d52424b;
    private static final int FIRST_VERSION = 1;
    private static final int VERSION_WITHOUT_HISTORY = 2;
    private static final int VERSION_WITHOUT_SHARE_STATES = 3;
    private static final int VERSION = 4;
    private static final int CRC_POSITION = 4;
    private static final int VERSION_POSITION = 8;
    private static final int HEADER_BYTES = 12;

    /// The result of [#decode].
    public sealed interface Decoded {

        record Valid(Backup backup) implements Decoded {}

        /// @param reason without a capital letter or a full stop
        record Damaged(String reason) implements Decoded {}

        /// Only a newer release can read the backup.
        record Newer() implements Decoded {}
    }

    private BackupCodec() {}

    /// @throws IOException when the backup is larger than [#MAX_BYTES]
    public static byte[] encode(Backup backup) throws IOException {
        var fields = fieldsOf(backup);
        if (fields.length > MAX_BYTES) throw new IOException("a backup of " + fields.length + " bytes is too large");
        var out = new ByteArrayOutputStream();
        out.write(new byte[HEADER_BYTES]);
        try (var deflater = new Deflater(Deflater.BEST_SPEED);
                var compressed = new DeflaterOutputStream(out, deflater)) {
            compressed.write(fields);
        }
        var bytes = ByteBuffer.wrap(out.toByteArray()).putInt(0, MAGIC).putInt(VERSION_POSITION, versionOf(backup));
        return bytes.putInt(CRC_POSITION, checksum(bytes)).array();
    }

    private static int versionOf(Backup backup) {
        if (backup.recent() == null) return VERSION_WITHOUT_HISTORY;
        return backup.groups().stream()
                        .flatMap(group -> group.offsets().stream())
                        .allMatch(entry -> entry.state() == null)
                ? VERSION_WITHOUT_SHARE_STATES
                : VERSION;
    }

    private static byte[] fieldsOf(Backup backup) {
        int version = versionOf(backup);
        var out = new FieldWriter();
        out.number(backup.image().index());
        out.bytes(ByteBuffer.wrap(MetadataRecordCodec.encode(backup.image().records())));
        out.number(backup.wallMs());
        out.number(backup.intervalMs());
        out.list(backup.groups(), group -> write(group, version, out));
        out.uuid(backup.schemas().topic());
        out.number(backup.schemas().endOffset());
        out.list(backup.schemas().records(), record -> write(record, out));
        out.optional(
                backup.topicDefaults(),
                defaults -> out.list(List.copyOf(defaults.entrySet()), setting -> {
                    out.text(setting.getKey());
                    out.text(setting.getValue());
                }));
        if (backup.recent() != null) RecentHistoryCodec.write(backup.recent(), out);
        return out.toBytes();
    }

    private static void write(GroupOffsets group, int version, FieldWriter out) {
        out.text(group.group());
        out.flag(group.isShareGroup());
        out.list(group.offsets(), entry -> {
            ValueCodecs.write(entry.partition(), out);
            out.number(entry.offset());
            out.text(entry.metadata());
            out.number(entry.skippedEnd());
            if (version > VERSION_WITHOUT_SHARE_STATES)
                out.optional(entry.state(), state -> out.bytes(ShareStateField.encode(state)));
        });
    }

    private static void write(LogRecord record, FieldWriter out) {
        out.number(record.timestampMs());
        out.optional(record.key(), out::bytes);
        out.optional(record.value(), out::bytes);
        out.list(record.headers(), header -> {
            out.text(header.key());
            out.optional(header.value(), out::bytes);
        });
    }

    /// Accepts any bytes, from position to limit.
    public static Decoded decode(ByteBuffer stored) {
        var bytes = stored.slice();
        if (bytes.limit() < HEADER_BYTES || bytes.getInt(0) != MAGIC) return new Decoded.Damaged("it is not a backup");
        if (bytes.getInt(CRC_POSITION) != checksum(bytes)) return new Decoded.Damaged("its checksum is wrong");
        int version = bytes.getInt(VERSION_POSITION);
        if (version < FIRST_VERSION || version > VERSION) return new Decoded.Newer();
        var compressed = new byte[bytes.limit() - HEADER_BYTES];
        bytes.get(HEADER_BYTES, compressed);
        try (var fields = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
            return new Decoded.Valid(backup(new FieldReader(ByteBuffer.wrap(fields.readNBytes(MAX_BYTES))), version));
        } catch (UnreadableRecordException e) {
            return e.isOfNewerRelease() ? new Decoded.Newer() : new Decoded.Damaged(String.valueOf(e.getMessage()));
        } catch (IOException | IllegalArgumentException e) {
            return new Decoded.Damaged(String.valueOf(e.getMessage()));
        }
    }

    private static Backup backup(FieldReader in, int version) {
        long index = in.longNumber();
        var image = ClusterImage.EMPTY.after(MetadataRecordCodec.decode(in.bytes()), index);
        return new Backup(
                image,
                in.longNumber(),
                in.longNumber(),
                in.list(() -> group(in, version)),
                new SchemaRecords(in.uuid(), in.longNumber(), in.list(() -> record(in))),
                version == FIRST_VERSION ? null : in.optional(() -> in.map(in::text, in::text)),
                version > VERSION_WITHOUT_HISTORY ? RecentHistoryCodec.read(in) : null);
    }

    private static GroupOffsets group(FieldReader in, int version) {
        var name = in.text();
        boolean isShareGroup = in.flag();
        return new GroupOffsets(name, isShareGroup, in.list(() -> entry(in, version, isShareGroup)));
    }

    private static GroupOffsets.Entry entry(FieldReader in, int version, boolean isShareGroup) {
        var partition = ValueCodecs.partitionId(in);
        long offset = in.longNumber();
        var metadata = in.text();
        // the group may have skipped any earlier record, so none counts as consumed
        if (version == FIRST_VERSION)
            return new GroupOffsets.Entry(partition, offset, metadata, isShareGroup ? offset : 0);
        return new GroupOffsets.Entry(
                partition,
                offset,
                metadata,
                in.longNumber(),
                version > VERSION_WITHOUT_SHARE_STATES ? in.optional(() -> ShareStateField.decode(in.bytes())) : null);
    }

    /// A copy, so that it does not keep the whole backup in memory.
    private static LogRecord record(FieldReader in) {
        return new LogRecord(
                        -1,
                        in.longNumber(),
                        in.optional(in::bytes),
                        in.optional(in::bytes),
                        in.list(() -> new LogRecord.Header(in.text(), in.optional(in::bytes))))
                .copy();
    }

    private static int checksum(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes.slice(VERSION_POSITION, bytes.limit() - VERSION_POSITION));
        return (int) crc.getValue();
    }
}
