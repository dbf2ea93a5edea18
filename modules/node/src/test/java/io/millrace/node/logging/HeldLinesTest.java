package io.millrace.node.logging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldLinesTest {

    private final List<String> shown = new ArrayList<>();
    private final HeldLines held = new HeldLines(shown::add);

    @Test
    void aQuickStartShowsNothing() {
        held.add("opened");
        held.discard();
        held.release();
        held.add("elected");
        assertEquals(List.of(), shown);
    }

    @Test
    void aSlowStartShowsWhatItHasWaitedForAndItsProgress() {
        held.add("waiting for node 1");
        assertEquals(List.of(), shown);
        held.release();
        held.add("joined");
        assertEquals(List.of("waiting for node 1", "joined"), shown);
    }

    @Test
    void onlyTheLatestLinesAreHeld() {
        for (int i = 0; i <= HeldLines.MAX_LINES; i++) held.add("line " + i);
        held.release();
        assertEquals(HeldLines.MAX_LINES, shown.size());
        assertEquals("line 1", shown.getFirst());
    }
}
