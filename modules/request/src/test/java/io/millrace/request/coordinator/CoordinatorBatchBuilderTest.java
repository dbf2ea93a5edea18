package io.millrace.request.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.request.ManualClock;
import io.millrace.request.WordCountCoordinator;
import java.util.Collections;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CoordinatorBatchBuilderTest {

    @ParameterizedTest
    @CsvSource({"a, 2", "-, 1"})
    void aLargeDecisionIsSplitOnlyBetweenIndependentRecords(String letter, int batches) {
        var builder =
                new CoordinatorBatchBuilder<>(new WordCountCoordinator(), new CoordinatorClock(new ManualClock()));
        builder.add(Collections.nCopies(5, letter.repeat(1 << 20)));
        assertEquals(batches, builder.batches().size());
    }
}
