package io.millrace.model;

/// How many seeds a randomised test runs.
public final class Seeds {

    private Seeds() {}

    /// The tier of tests sets a percentage of the usual number. `-Dsim.seeds=` sets the number itself.
    ///
    /// @return at least 1
    public static int count(int usual) {
        int percent = Integer.getInteger("seeds.percent", 100);
        return Integer.getInteger("sim.seeds", Math.ceilDiv(usual * percent, 100));
    }

    /// For a test that tries every case, such as a crash at each write: the quick tier tries every fifth case.
    public static int step() {
        return Integer.getInteger("cases.step", 1);
    }
}
