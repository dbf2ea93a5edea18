package io.millrace.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.CommandContext;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.offset.OffsetMove;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the files in which committed offsets are saved before a command changes them.
class OffsetBackupsTest {

    private static final TopicPartition ZERO = new TopicPartition("orders", 0);
    private static final TopicPartition ONE = new TopicPartition("orders", 1);

    @TempDir
    private Path directory = Path.of("");

    private OffsetBackups of(String group) throws CommandException {
        return of("cluster", group);
    }

    private OffsetBackups of(String cluster, String group) throws CommandException {
        var environment = Map.of("XDG_STATE_HOME", directory.toString());
        var context = CommandContext.of(
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                OutputStream.nullOutputStream(),
                environment);
        return new OffsetBackups(context, cluster, group);
    }

    private static List<OffsetMove> from(long offset) {
        return List.of(new OffsetMove(ZERO, new OffsetAndMetadata(offset), null));
    }

    @Test
    void metadataAndMissingOffsetsAreRestored() throws Exception {
        var committed = new OffsetAndMetadata(7, Optional.of(3), "a \"note\"");
        var moves = List.of(new OffsetMove(ZERO, committed, null), new OffsetMove(ONE, null, committed));
        var file = of("billing").saveThenApply(GroupType.CLASSIC, moves, () -> {});
        assertEquals(file, of("billing").latestFile());
        var saved = OffsetsFile.read(file, "billing").offsets();
        assertEquals(List.of(ZERO, ONE), List.copyOf(saved.keySet()));
        assertEquals(committed, saved.get(ZERO));
        assertNull(saved.get(ONE));
    }

    /// So that a deleted share group becomes one again.
    @Test
    void theFileHasTheTypeOfTheGroup() throws Exception {
        var shared = of("workers").saveThenApply(GroupType.SHARE, from(7), () -> {});
        assertEquals(GroupType.SHARE, OffsetsFile.read(shared, "workers").type());
        var consumed = of("billing").saveThenApply(GroupType.CONSUMER, from(7), () -> {});
        assertEquals(GroupType.CLASSIC, OffsetsFile.read(consumed, "billing").type());
    }

    @Test
    void theLatestFileOfThisGroupAndClusterIsUsed() throws Exception {
        of("billing").saveThenApply(GroupType.CLASSIC, from(1), () -> {});
        var second = of("billing").saveThenApply(GroupType.CLASSIC, from(2), () -> {});
        of("billing2").saveThenApply(GroupType.CLASSIC, from(3), () -> {});
        of("other", "billing").saveThenApply(GroupType.CLASSIC, from(4), () -> {});
        assertEquals(second, of("billing").latestFile());
        var none = assertThrows(CommandException.class, () -> of("bill").latestFile());
        assertEquals(ExitCode.NOT_FOUND, none.exitCode());
    }

    /// A refused change leaves no file. After a timeout the change may have been applied, so its file stays.
    @Test
    void aRefusedChangeLeavesNoFile() throws Exception {
        var first = of("billing").saveThenApply(GroupType.CLASSIC, from(1), () -> {});
        assertThrows(
                ClientException.class,
                () -> of("billing").saveThenApply(GroupType.CLASSIC, from(2), () -> {
                    throw new ClientException(new Failure.Refused(Errors.NON_EMPTY_GROUP, "members"));
                }));
        assertEquals(first, of("billing").latestFile());
        assertThrows(
                TimeoutException.class,
                () -> of("billing").saveThenApply(GroupType.CLASSIC, from(3), () -> {
                    throw new TimeoutException("no response");
                }));
        var saved = OffsetsFile.read(of("billing").latestFile(), "billing").offsets();
        assertEquals(new OffsetAndMetadata(3), saved.get(ZERO));
    }

    @Test
    void onlyTheNewestFilesAreKept() throws Exception {
        for (int i = 0; i < 25; i++) of("billing").saveThenApply(GroupType.CLASSIC, from(i), () -> {});
        try (var files = Files.list(directory.resolve("millrace/offsets/cluster"))) {
            assertEquals(20, files.count());
        }
        var last = OffsetsFile.read(of("billing").latestFile(), "billing").offsets();
        assertEquals(new OffsetAndMetadata(24), last.get(ZERO));
    }

    /// Group names may contain any characters.
    @ParameterizedTest
    @ValueSource(strings = {"..", ".", "a/b", "../../x", "@", "a@b", "\u00e9\u4e2d", " "})
    void noGroupNameEscapesTheDirectory(String group) throws Exception {
        var file = of(group).saveThenApply(GroupType.CLASSIC, from(1), () -> {});
        assertEquals(directory.resolve("millrace/offsets/cluster"), file.getParent());
        assertEquals(file, of(group).latestFile());
    }

    @Test
    void aVeryLongGroupNameIsShortened() throws Exception {
        var file = of("x".repeat(5000)).saveThenApply(GroupType.CLASSIC, from(1), () -> {});
        assertEquals(file, of("x".repeat(5000)).latestFile());
    }

    /// A change that could not be undone is not made.
    @Test
    void nothingIsChangedIfTheOffsetsCannotBeSaved() throws Exception {
        Files.writeString(directory.resolve("millrace"), "a file");
        var refused = assertThrows(
                CommandException.class,
                () -> of("billing").saveThenApply(GroupType.CLASSIC, from(1), () -> {
                    throw new AssertionError("changed");
                }));
        assertTrue(String.valueOf(refused.getMessage()).startsWith("nothing was changed"), refused::getMessage);
        assertTrue(String.valueOf(refused.hint()).contains("XDG_STATE_HOME"));
    }

    @Test
    void exportsOfKafkasToolAreRead() {
        var one = OffsetsFile.parse("\"orders\",0,12\norders,1,3\n", "billing").offsets();
        assertEquals(Map.of(ZERO, new OffsetAndMetadata(12), ONE, new OffsetAndMetadata(3)), one);
        var several = OffsetsFile.parse("billing,orders,0,12\nother,orders,1,3\n", "billing")
                .offsets();
        assertEquals(Map.of(ZERO, new OffsetAndMetadata(12)), several);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{",
                "{}",
                "{\"offsets\":[{\"topic\":\"orders\",\"partition\":0}]}",
                "{\"offsets\":[1]}",
                "orders,0",
                "orders,zero,1",
                "orders,0,-1",
                "a,b,c,d,e"
            })
    void malformedFilesAreRefused(String text) throws Exception {
        var file = Files.writeString(directory.resolve("offsets"), text);
        var refused = assertThrows(CommandException.class, () -> OffsetsFile.read(file, "billing"));
        assertEquals(ExitCode.USAGE, refused.exitCode());
    }
}
