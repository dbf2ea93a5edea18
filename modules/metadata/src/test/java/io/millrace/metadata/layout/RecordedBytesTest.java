package io.millrace.metadata.layout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Compares every codec of [Format#ALL] with the bytes that it has always written.
///
/// A line of a recording has the feature level, the bytes, and the value that they stand for. Lines are added, and
/// the level and the bytes of a released line never change. `MetadataRecordCodecTest` has the versions that are
/// only read.
class RecordedBytesTest {

    private static final Path RECORDINGS = Path.of("../../modules/metadata/src/test/resources/layouts");
    private static final String RECORD =
            "testing/test-module metadata RecordedBytesTest -Dmillrace.layouts.record=true";
    private static final int SAMPLES_PER_CLASS = 60;

    @Test
    void recordedBytesAreReadAndWrittenAsBefore() throws IOException {
        for (var format : Format.ALL)
            for (var line : lines(format)) assertEquals(line, lineOf(format, bytesOf(line)), format.name());
    }

    @Test
    void everyTypeVersionAndConstantIsRecorded() throws IOException {
        for (var format : Format.ALL) {
            var missing = missingLines(format);
            if (Boolean.getBoolean("millrace.layouts.record"))
                Files.write(file(format), missing, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            else assertEquals(List.of(), missing, format.name() + " lacks these lines; add them with " + RECORD);
        }
    }

    @Test
    void truncatedBytesAreRejected() throws IOException {
        for (var format : Format.ALL) {
            for (var line : lines(format)) {
                var bytes = bytesOf(line);
                for (int length : new int[] {0, 1, bytes.length / 2, bytes.length - 1})
                    assertRejected(format, Arrays.copyOf(bytes, length));
            }
        }
    }

    @Test
    void bytesAfterTheFieldsOrAfterTheBodyAreRejected() throws IOException {
        for (var format : Format.ALL) {
            if (!format.hasEnvelope()) continue;
            for (var line : lines(format)) {
                var bytes = bytesOf(line);
                assertRejected(format, Arrays.copyOf(bytes, bytes.length + 1));
                var body = body(format, bytes);
                assertRejected(format, withBody(format, bytes, Arrays.copyOf(body, body.length + 3)));
            }
        }
    }

    @Test
    void unknownTypesAndVersionsAreRejected() throws IOException {
        for (var format : Format.ALL) {
            if (!format.hasEnvelope()) continue;
            for (var line : lines(format)) {
                for (int position : new int[] {format.envelopeOffset(), format.envelopeOffset() + 1}) {
                    for (byte unknown : new byte[] {0, -1}) {
                        var bytes = bytesOf(line);
                        bytes[position] = unknown;
                        assertRejected(format, bytes);
                    }
                }
            }
        }
    }

    @Test
    void onlyTypesWithOptionalLastFieldsAreReadFromAShorterBody() throws IOException {
        var accepted = new TreeSet<String>();
        for (var format : Format.ALL) {
            if (!format.hasEnvelope()) continue;
            for (var line : lines(format)) {
                var bytes = bytesOf(line);
                var body = body(format, bytes);
                for (int length = 0; length < body.length; length++)
                    if (isAccepted(format, withBody(format, bytes, Arrays.copyOf(body, length))))
                        accepted.add(format.decode(bytes).getClass().getSimpleName());
            }
        }
        assertEquals(Set.of("AlterLink", "CreateLink", "LinkSet", "RegisterNode"), accepted);
    }

    @Test
    void aHugeCountIsRejectedBeforeMemoryIsAllocated() {
        var count = new FieldWriter();
        count.count(Integer.MAX_VALUE);
        for (var format : Format.ALL) {
            var bytes = count.toBytes();
            assertRejected(format, format.envelopeOffset() == 0 ? withBody(format, new byte[] {1, 1}, bytes) : bytes);
        }
    }

    /// The lines of those samples that show a case which no recorded line shows.
    private static <T> List<String> missingLines(Format<T> format) throws IOException {
        var recorded = new HashSet<String>();
        for (var line : lines(format)) recorded.addAll(cases(format, bytesOf(line)));
        var missing = new ArrayList<String>();
        for (var type : Samples.classesOf(format.type())) {
            var samples = Samples.of(type, SAMPLES_PER_CLASS);
            assertFalse(samples.isEmpty(), () -> "Samples needs a rule for a valid " + type.getName());
            for (var sample : samples) {
                var bytes = format.encode(sample);
                assertEquals(type, format.decode(bytes).getClass());
                if (recorded.addAll(cases(format, bytes))) missing.add(lineOf(format, bytes));
            }
        }
        return missing;
    }

    /// Each type, version and level counts apart, since it may have a layout of its own.
    private static <T> List<String> cases(Format<T> format, byte[] bytes) {
        var value = format.decode(bytes);
        var envelope = HexFormat.of().formatHex(bytes, 0, format.hasEnvelope() ? format.envelopeOffset() + 2 : 0);
        var row = envelope + " " + format.level().apply(value) + " ";
        return Description.of(value).cases().stream().map(row::concat).toList();
    }

    /// Decodes the bytes and encodes the value again.
    private static <T> String lineOf(Format<T> format, byte[] bytes) {
        var value = format.decode(bytes);
        var text = Description.of(value).text();
        assertEquals(HexFormat.of().formatHex(bytes), HexFormat.of().formatHex(format.encode(value)), text);
        return String.join(" ", format.level().apply(value), HexFormat.of().formatHex(bytes), text);
    }

    private static void assertRejected(Format<?> format, byte[] bytes) {
        assertThrows(
                UnreadableRecordException.class,
                () -> format.decode(bytes),
                () -> format.name() + " " + HexFormat.of().formatHex(bytes));
    }

    private static boolean isAccepted(Format<?> format, byte[] bytes) {
        try {
            var _ = format.decode(bytes);
            return true;
        } catch (UnreadableRecordException e) {
            return false;
        }
    }

    private static byte[] body(Format<?> format, byte[] bytes) {
        int length = new FieldReader(ByteBuffer.wrap(bytes).position(format.envelopeOffset() + 2)).count();
        return Arrays.copyOfRange(bytes, bytes.length - length, bytes.length);
    }

    private static byte[] withBody(Format<?> format, byte[] bytes, byte[] body) {
        var out = new FieldWriter();
        out.bytes(ByteBuffer.wrap(body));
        var rest = out.toBytes();
        int headBytes = format.envelopeOffset() + 2;
        var joined = Arrays.copyOf(bytes, headBytes + rest.length);
        System.arraycopy(rest, 0, joined, headBytes, rest.length);
        return joined;
    }

    private static byte[] bytesOf(String line) {
        return HexFormat.of().parseHex(line.split(" ", 3)[1]);
    }

    private static List<String> lines(Format<?> format) throws IOException {
        return Files.exists(file(format)) ? Files.readAllLines(file(format)) : List.of();
    }

    private static Path file(Format<?> format) {
        return RECORDINGS.resolve(format.name() + ".txt");
    }
}
