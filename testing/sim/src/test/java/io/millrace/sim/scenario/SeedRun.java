package io.millrace.sim.scenario;

import io.millrace.sim.InvariantViolation;
import java.util.function.LongFunction;

/// Runs one seed; returns the invariant violation, or an empty string. Can be called from another class loader.
public final class SeedRun implements LongFunction<String> {

    private final Scenario scenario;

    /// @param scenario the name of a [Scenario], whose class differs between class loaders
    public SeedRun(String scenario) {
        this.scenario = Scenario.valueOf(scenario);
    }

    @Override
    public String apply(long seed) {
        try {
            scenario.run(seed, null);
            return "";
        } catch (InvariantViolation e) {
            return String.valueOf(e.getMessage());
        }
    }
}
