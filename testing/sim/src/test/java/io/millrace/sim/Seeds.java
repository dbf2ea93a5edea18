package io.millrace.sim;

/// How many seeds a simulation test runs.
public final class Seeds {

    private Seeds() {}

    /// `-Dsim.seeds=` sets the number. Otherwise the tier of tests sets a percentage of the usual number.
    ///
    /// @return at least 1
    public static int count(int usual) {
        int percent = Integer.getInteger("sim.seeds.percent", 100);
        return Integer.getInteger("sim.seeds", Math.ceilDiv(usual * percent, 100));
    }
}
