package io.millrace.model;

import java.util.Random;
import java.util.stream.LongStream;

/// How many seeds a randomised test runs.
public final class Seeds {

    private Seeds() {}

    /// A seed that differs from run to run. In the tiers that judge a commit it is always the same, so that a
    /// commit does not fail for a rare defect that it has not caused.
    public static long any() {
        return System.getenv("MILLRACE_FIXED_SEEDS") != null ? 1 : new Random().nextLong();
    }

    /// The tier of tests sets a percentage of the usual number. `-Dsim.seeds=` sets the number itself.
    ///
    /// @return at least 1
    public static int count(int usual) {
        int percent = Integer.getInteger("seeds.percent", 100);
        return Integer.getInteger("sim.seeds", Math.ceilDiv(usual * percent, 100));
    }

    /// The seeds from 1 to [#count]. With `-Dseeds.range=3/10`, only the third of ten consecutive ranges.
    public static long[] range(int usual) {
        return range(count(usual), System.getProperty("seeds.range", "1/1"));
    }

    static long[] range(long count, String fraction) {
        var numbers = fraction.split("/", 2);
        int index = Integer.parseInt(numbers[0]);
        int ranges = Integer.parseInt(numbers[1]);
        return LongStream.rangeClosed(count * (index - 1) / ranges + 1, count * index / ranges)
                .toArray();
    }

    /// For a test that tries every case, such as a crash at each write: the quick tier tries every fifth case.
    public static int step() {
        return Integer.getInteger("cases.step", 1);
    }
}
