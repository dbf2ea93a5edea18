package io.millrace.model;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeedsTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 10, 18, 30_000})
    void theRangesTogetherHaveEverySeedOnce(int count) {
        assertArrayEquals(
                LongStream.rangeClosed(1, count).toArray(),
                IntStream.rangeClosed(1, 10)
                        .boxed()
                        .flatMapToLong(index -> LongStream.of(Seeds.range(count, index + "/10")))
                        .toArray());
    }
}
