package io.millrace.tiering.garbage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.ObjectId;
import io.millrace.model.PartitionId;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.garbage.Evidence.Owner;
import io.millrace.tiering.garbage.Verdict.Reason;
import io.millrace.tiering.garbage.Verdict.Writer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// A case has one letter for each piece of evidence; see [#COLUMNS]. `-` is absent, and `?` unreadable.
class VerdictTest {

    private static final List<String> COLUMNS = List.of(
            "EDU", // the partition exists, is deleted, or is unknown
            "relo", // the writer: a running or an ended change, an earlier leader, another history
            "yn-?", // the manifest names the object
            "yn-?", // the restore has kept the topic
            "yn-?", // the restore has adopted the object
            "yn", // another cluster has backups
            "yn", // the partition is held
            "yn-?", // the object has been retired for long enough
            "yn-?"); // the object is inherited

    private static final ObjectId ID = new ObjectId(3, 7);
    private static final String KEY = ObjectKeys.of(new PartitionId(new Uuid(1, 9), 0), ID, ObjectKeys.Kind.LOG);
    private static final Verdict DELETE = new Verdict.Delete();
    private static final Set<String> SWEPT = deletedBy(VerdictTest::sweep);
    private static final Set<String> DISCARDED = deletedBy(VerdictTest::discard);

    /// The first row that matches counts.
    private static final List<Map.Entry<Pattern, Verdict>> SWEEP = List.of(
            keep("...([?]|[yn][?]|-[?]n).*", Reason.UNREADABLE),
            keep("...(.n|y-|-.y).*", Reason.UNADOPTED),
            keep("U.*", Reason.UNKNOWN_TOPIC),
            keep("..[?].*", Reason.UNREADABLE),
            keep("(.r|..y).*", Reason.NEEDED),
            keep(".o.*", Reason.OTHER_HISTORY),
            keep(".*y..", Reason.HELD),
            Map.entry(Pattern.compile(".*n."), new Verdict.Wait(101)),
            Map.entry(Pattern.compile(".*-."), new Verdict.Wait(110)),
            Map.entry(Pattern.compile(".*[?]."), new Verdict.Wait(Long.MAX_VALUE)),
            Map.entry(Pattern.compile(".*y."), DELETE));

    @Test
    void everyCombinationOfEvidenceHasItsVerdict() {
        var foreign = Stream.of(Reason.UNADOPTED, Reason.UNKNOWN_TOPIC, Reason.OTHER_HISTORY)
                .<Verdict>map(Verdict.Keep::new)
                .toList();
        var unneeded = Pattern.compile(".[lo][n-].*[n-]").asMatchPredicate();
        cases().forEach(each -> {
            var rows = SWEEP.stream().filter(row -> row.getKey().matcher(each).matches());
            var expected = rows.findFirst().orElseThrow().getValue();
            assertEquals(expected, sweep(each), each);
            assertEquals(foreign.contains(expected) && unneeded.test(each), DISCARDED.contains(each), each);
        });
    }

    @Test
    void evidenceThatBecomesUnreadableLetsNothingMoreGo() {
        cases().forEach(each -> {
            for (int column : List.of(2, 3, 4, 7, 8)) {
                var less = with(each, column, '?');
                assertTrue(SWEPT.contains(each) || !SWEPT.contains(less), each);
                assertTrue(DISCARDED.contains(each) || !DISCARDED.contains(less), each);
            }
        });
    }

    /// The note of kept topics has every topic that a restore has met, and the backups of the earlier cluster
    /// stay.
    @Test
    void aSweepDeletesNothingMoreWhenNotesOfARestoreAreLost() {
        cases().filter(each -> each.charAt(3) != 'n' && each.charAt(5) == 'y').forEach(each -> {
            for (int column : List.of(3, 4, 7, 8))
                assertTrue(SWEPT.contains(each) || !SWEPT.contains(with(each, column, '-')), each);
        });
    }

    @Test
    void aKeyThatNoNodeWritesStays() {
        var stray = new Verdict.Keep(Reason.STRAY);
        assertEquals(stray, Verdict.ofSweep(KEY + ".bak", Writer.EARLIER_LEADER, evidence("Dl---nny-"), 100));
        assertEquals(stray, Verdict.ofDiscard(KEY + ".bak", Writer.EARLIER_LEADER, evidence("Ul---nny-")));
    }

    private static Stream<String> cases() {
        var cases = Stream.of("");
        for (var column : COLUMNS) cases = cases.flatMap(start -> column.chars().mapToObj(next -> start + (char) next));
        return cases;
    }

    private static Set<String> deletedBy(Function<String, Verdict> rule) {
        return cases().filter(each -> rule.apply(each).equals(DELETE)).collect(Collectors.toSet());
    }

    private static String with(String each, int column, char letter) {
        return each.substring(0, column) + letter + each.substring(column + 1);
    }

    private static Map.Entry<Pattern, Verdict> keep(String cases, Reason reason) {
        return Map.entry(Pattern.compile(cases), new Verdict.Keep(reason));
    }

    private static Verdict sweep(String each) {
        return Verdict.ofSweep(KEY, choice(each, 1, Writer.values()), evidence(each), 100);
    }

    private static Verdict discard(String each) {
        return Verdict.ofDiscard(KEY, choice(each, 1, Writer.values()), evidence(each));
    }

    private static <T> T choice(String each, int column, T[] values) {
        return values[COLUMNS.get(column).indexOf(each.charAt(column))];
    }

    private static Evidence evidence(String each) {
        var ids = IdSet.of(Stream.of(ID));
        var adoption = reading(each.charAt(4), new Adoption(4, ids), new Adoption(4, IdSet.EMPTY));
        var restore = new RestoreNotes(reading(each.charAt(3), true, false), adoption, each.charAt(5) == 'y');
        long id = each.charAt(0) == 'D' ? 9 : ID.nonce();
        var retirements = switch (each.charAt(7)) {
            case 'y' -> new Retirements(Map.of(id, 90L), 10);
            case 'n' -> new Retirements(Map.of(id, 91L), 10);
            case '-' -> new Retirements(Map.of(), 10);
            default -> Retirements.UNREAD;
        };
        var named = reading(each.charAt(2), ids, IdSet.EMPTY);
        var inherited = reading(each.charAt(8), ids, IdSet.EMPTY);
        return new Evidence(
                choice(each, 0, Owner.values()), named, restore, each.charAt(6) == 'y', retirements, inherited);
    }

    private static <T> Reading<T> reading(char letter, T yes, T no) {
        if (letter == '?') return new Reading.Unreadable<>("corrupt");
        return letter == '-' ? new Reading.Absent<>() : new Reading.Present<>(letter == 'y' ? yes : no);
    }
}
