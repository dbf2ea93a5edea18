package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.tolerance.Risk;
import io.millrace.model.tolerance.ToleranceReport;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ToleranceOutputTest {

    private static final List<Integer> NODES =
            IntStream.rangeClosed(1, 100).boxed().toList();

    @Test
    void aClusterThatNeedsARackIsNotJustReady() {
        var output = of(new Risk(Risk.Reason.NO_MAJORITY, Risk.Remedy.WAIT, List.of(), List.of("a"), 0, List.of()));
        assertEquals(", but the loss of rack a would stop writes; see: millrace cluster describe", output.toCaveat());
        assertEquals(
                "survives    the loss of any node: yes; of any rack: no",
                output.toLines().getFirst());
        assertEquals("", of().toCaveat());
    }

    @Test
    void manyNodesAreCountedInsteadOfNamed() {
        var risk = new Risk(Risk.Reason.TOO_FEW_IN_SYNC, Risk.Remedy.WAIT, NODES, List.of(), 200, List.of());
        var line = of(risk).toLines().get(1);
        assertTrue(line.contains("7, 8 or one of 92 more would"), line);
    }

    @Test
    void aMissingReportIsUnknown() {
        assertEquals(List.of("survives    unknown"), ToleranceOutput.UNKNOWN.toLines());
        assertTrue(ToleranceOutput.UNKNOWN.toCaveat().contains("unknown"));
        assertNull(ToleranceOutput.UNKNOWN.toJson());
    }

    private static ToleranceOutput of(Risk... risks) {
        return new ToleranceOutput(new ToleranceReport(NODES, List.of("a", "b", "c"), List.of(risks)));
    }
}
