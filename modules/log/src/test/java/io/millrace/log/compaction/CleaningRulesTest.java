package io.millrace.log.compaction;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.log.CompactionFixture;
import io.millrace.log.LogFixture;
import io.millrace.log.compaction.CleaningRules.Verdict;
import io.millrace.log.compaction.MarkerLookahead.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CleaningRulesTest {

    private static final long PRODUCER = 7;

    /// The lookahead remembers a limited number of markers. If this one were removed, the records of its aborted
    /// transaction would become visible.
    @Test
    void aMarkerIsKeptWhileTheOutcomeOfItsTransactionIsUnknown() throws Exception {
        var plan =
                new CleaningPlan(List.of(), List.of(), 0, LogFixture.config(), Map.of(), Set.of(), CopiedHorizons.NONE);
        var map = new OffsetMap(1 << 10, 0.9, 10);
        var rules = new CleaningRules(plan, map, Long.MAX_VALUE, Long.MAX_VALUE, 0, CompactionFixture.READER);
        var records = CompactionFixture.batch(CompactionFixture.Form.transactional(PRODUCER, 0), 0, "key=value");
        var marker = CompactionFixture.marker(PRODUCER, false);

        assertInstanceOf(Verdict.Unchanged.class, rules.decide(records, Outcome.UNKNOWN, false));
        assertInstanceOf(Verdict.Unchanged.class, rules.decide(marker, Outcome.UNKNOWN, false));
        assertInstanceOf(
                Verdict.Filtered.class, rules.decide(marker, Outcome.UNKNOWN, false), "it has nothing before it");
    }
}
