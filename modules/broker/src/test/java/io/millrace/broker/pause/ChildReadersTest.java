package io.millrace.broker.pause;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.activity.ChildFetches;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Readers with one client id, which fetch once a second.
class ChildReadersTest {

    private static final int CHILD = 2;
    private static final String HOST = "/10.0.0.1";

    private final ChildReaders readers = new ChildReaders(CHILD);

    /// The addresses by connection.
    private final Map<String, String> fetching = new LinkedHashMap<>();

    private final Map<String, ChildFetches.Candidate> groups = new TreeMap<>();
    private boolean isComplete = true;
    private long nowNs;

    @Test
    void aLaterReaderWithoutAGroupPasses() {
        start("slow", HOST);
        assertPausedAfter(5, "slow");
        fetching.put("kcat", HOST);
        assertPausedAfter(2, "slow");
    }

    @ParameterizedTest
    @CsvSource({"first, second", "second, first"})
    void groupsThatStartOneAfterTheOtherWaitOnlyForThemselves(String fast, String slow) {
        start("first", HOST);
        assertPausedAfter(1, "first");
        start("second", HOST);
        assertPausedAfter(2, "first", "second");
        pass(fast);
        assertPausedAfter(1, slow);
    }

    @Test
    void soDoGroupsThatStartTogetherOnTwoHosts() {
        start("slow", HOST);
        start("fast", "/10.0.0.2");
        assertPausedAfter(2, "slow", "fast");
        pass("fast");
        assertPausedAfter(1, "slow");
    }

    @Test
    void readersThatCannotBeToldApartKeepTheOrderOfBoth() {
        start("fast", HOST);
        start("slow", HOST);
        assertPausedAfter(2, "fast", "slow");
        pass("fast");
        assertPausedAfter(100, "fast", "slow");
        assertTrue(readers.isContested(nowNs));
        pass("slow");
        assertPausedAfter(1);
    }

    @Test
    void aMemberThatConnectsAgainFromAnotherAddressStillWaits() {
        start("slow", HOST);
        assertPausedAfter(10, "slow");
        fetching.clear();
        fetching.put("again", "/10.0.0.9");
        assertPausedAfter(100, "again");
        assertFalse(readers.isContested(nowNs));
    }

    @Test
    void withoutWordFromACoordinatorReadersWaitForHalfAMinute() {
        start("known", HOST);
        assertPausedAfter(1, "known");
        groups.clear();
        isComplete = false;
        fetching.put("new", HOST);
        assertPausedAfter(28, "known", "new");
        assertPausedAfter(3);
        assertEquals(0, readers.expire(nowNs + ChildReaders.SILENCE_NS));
    }

    private void start(String group, String address) {
        groups.put(group, new ChildFetches.Candidate(group, List.of(address), Set.of(CHILD)));
        fetching.put(group, address);
    }

    private void pass(String group) {
        groups.put(group, new ChildFetches.Candidate(group, List.of(), Set.of()));
    }

    private void assertPausedAfter(int seconds, String... expected) {
        for (int i = 0; i < seconds; i++) {
            nowNs += 1_000_000_000;
            fetchAll();
            readers.onSurvey(new CandidateSurvey.Result(List.copyOf(groups.values()), isComplete), nowNs);
        }
        assertEquals(List.of(expected), fetchAll());
    }

    private List<String> fetchAll() {
        var paused = new ArrayList<String>();
        fetching.forEach((id, address) -> {
            if (readers.onFetch(new Fetcher(id, address, null, nowNs), nowNs)) paused.add(id);
        });
        return paused;
    }
}
