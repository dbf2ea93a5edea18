package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ConnectionOptions;
import io.millrace.cli.command.DurationFormat;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StandardOutput;
import io.millrace.cli.command.StateNames;
import io.millrace.cli.command.Table;
import io.millrace.cli.command.TimestampFormat;
import io.millrace.cli.records.RecordRateLimiter;
import io.millrace.config.SpellingSuggestion;
import io.millrace.model.DurationText;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.TransactionState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the formats of durations, sizes, addresses and tables, and spelling suggestions.
class FormatsTest {

    @ParameterizedTest
    @CsvSource({"500ms, 500", "10s, 10000", "7, 7000", "2m, 120000", "1h30m, 5400000", "1d, 86400000"})
    void durations(String text, long millis) {
        assertEquals(Duration.ofMillis(millis), DurationFormat.parse(text));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0ms",
        "999, 999ms",
        "1000, 1s",
        "59999, 59s",
        "60000, 1m",
        "192000, 3m12s",
        "3600000, 1h",
        "5400000, 1h30m",
        "187200000, 2d4h",
        "172800000, 2d"
    })
    void agesAreFormattedInTheirTwoLargestUnits(long millis, String text) {
        assertEquals(text, DurationFormat.formatShort(millis));
        if (millis >= 1000) assertTrue(DurationText.parse(text).isPresent(), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"prepare_abort", "prepare-abort", "PrepareAbort", "PREPARE_ABORT"})
    void statesAreParsedInOurFormatAndInKafkas(String text) {
        assertEquals(TransactionState.PREPARE_ABORT, new StateNames.TransactionStateConverter().convert(text));
        assertEquals("prepare_abort", StateNames.format(TransactionState.PREPARE_ABORT));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s", "1x", "1.5s", "-1s", "1s ", "99999999999s"})
    void invalidDurationsAreRejected(String text) {
        assertThrows(IllegalArgumentException.class, () -> DurationFormat.parse(text));
    }

    @ParameterizedTest
    @CsvSource({"0, 0 B", "1023, 1023 B", "1024, 1.0 KiB", "1536, 1.5 KiB", "3435973837, 3.2 GiB"})
    void sizes(long bytes, String text) {
        assertEquals(text, ByteSizeFormat.format(bytes));
    }

    @Test
    void thePortOfAnAddressDefaultsTo9092() throws CommandException {
        assertEquals(
                List.of("a:9092", "b:1", "127.0.0.1:9092", "[::1]:9092", "[::1]:7"),
                ConnectionOptions.parseAddresses("a, b:1,127.0.0.1,[::1],[::1]:7,"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",", "a:b", "a:0", "a:70000", ":9092", "a:-1"})
    void invalidAddressesAreRejected(String text) {
        assertEquals(
                ExitCode.USAGE,
                assertThrows(CommandException.class, () -> ConnectionOptions.parseAddresses(text))
                        .exitCode());
    }

    @Test
    void onlySimilarWordsAreSuggested() {
        var words = List.of("retention.ms", "retention.bytes", "cleanup.policy");
        assertEquals(Optional.of("retention.ms"), SpellingSuggestion.suggestWord("retention.mss", words));
        assertEquals(Optional.of("cleanup.policy"), SpellingSuggestion.suggestWord("clenup.polcy", words));
        assertEquals(Optional.empty(), SpellingSuggestion.suggestWord("compression", words));
        assertEquals(Optional.of("retention.ms"), SpellingSuggestion.suggestWord("reten", words));
        assertEquals(Optional.empty(), SpellingSuggestion.suggestWord("re", words));
        assertEquals(3, SpellingSuggestion.editDistance("kitten", "sitting"));
    }

    @Test
    void numbersAreAlignedRightAndLinesHaveNoTrailingSpaces() {
        var table = new Table("TOPIC", "COUNT", "LEADER");
        table.addRow("orders", 12, null).addRow("b", 1_000_000, 1);
        assertEquals("""
                TOPIC     COUNT  LEADER
                orders       12       -
                b       1000000       1
                """, printed(table, false));
        assertEquals(
                "\u001b[1mTOPIC     COUNT  LEADER\u001b[0m",
                printed(table, true).lines().findFirst().orElse(""));
    }

    private static String printed(Table table, boolean style) {
        var bytes = new ByteArrayOutputStream();
        var out = new StandardOutput(bytes);
        table.print(out, style);
        out.flush();
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void timestampsHaveAFixedLength() {
        assertEquals("2023-11-14T22:13:20.000Z", TimestampFormat.formatUtc(1_700_000_000_000L));
        assertEquals("-", TimestampFormat.formatUtc(-1));
    }

    @Test
    void theRateIsMeasuredFromTheFirstRecord() {
        var limiter = new RecordRateLimiter(200);
        assertEquals(0, limiter.dueNs(0));
        assertEquals(5_000_000, limiter.dueNs(1));
        assertEquals(1_000_000_000, limiter.dueNs(200));
    }

    @Test
    void sizesAreParsedInTheUnitsOfTheOutput() {
        assertEquals(50L << 30, ByteSizeFormat.parse("50GB"));
        assertEquals(50L << 30, ByteSizeFormat.parse("50 GiB"));
        assertEquals(3L << 19, ByteSizeFormat.parse("1.5m"));
        assertEquals(1000, ByteSizeFormat.parse("1000"));
        assertEquals("50.0 GiB", ByteSizeFormat.format(ByteSizeFormat.parse("50G")));
        for (var text : List.of("", "GB", "-1GB", "5 apples", "1e9", "5GBB"))
            assertThrows(IllegalArgumentException.class, () -> ByteSizeFormat.parse(text), text);
    }
}
