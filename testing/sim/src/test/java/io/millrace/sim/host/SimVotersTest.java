package io.millrace.sim.host;

import io.millrace.model.Seeds;
import io.millrace.quorum.VotersContract;
import io.millrace.quorum.VotersEnvironment;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the contract tests of the metadata log against the simulated quorum. `-Dsim.seeds=` sets the number of
/// seeds.
@ParameterizedClass
@MethodSource("seeds")
class SimVotersTest extends VotersContract {

    private static final int DEFAULT_SEEDS = 20;

    private final long seed;

    SimVotersTest(long seed) {
        this.seed = seed;
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Seeds.count(DEFAULT_SEEDS));
    }

    @Override
    protected VotersEnvironment world() {
        return new SimVoters(seed);
    }
}
