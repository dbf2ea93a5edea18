package io.millrace.sim.scenario;

import io.millrace.sim.InvariantViolation;
import java.util.function.LongFunction;

/// Runs one seed; returns the invariant violation, or an empty string. Can be called from another class loader.
public final class SeedRun implements LongFunction<String> {

    /// The number of the mutation that applies on this thread.
    private static final ScopedValue<Integer> MUTATION = ScopedValue.newInstance();

    private final Scenario scenario;
    private final int mutation;

    /// @param scenario the name of a [Scenario], whose class differs between class loaders
    public SeedRun(String scenario, int mutation) {
        this.scenario = Scenario.valueOf(scenario);
        this.mutation = mutation;
    }

    /// Called by the methods that [MutatingClassLoader] has changed.
    public static boolean isActive(int mutation) {
        return MUTATION.orElse(-1) == mutation;
    }

    @Override
    public String apply(long seed) {
        try {
            ScopedValue.where(MUTATION, mutation).run(() -> scenario.run(seed, null));
            return "";
        } catch (InvariantViolation e) {
            return String.valueOf(e.getMessage());
        }
    }
}
