package io.millrace.sim.scenario;

import static org.junit.jupiter.api.Assertions.fail;

import io.millrace.model.Seeds;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.cluster.ClusterScenario;
import io.millrace.sim.cluster.ClusterSimulation;
import io.millrace.sim.link.LinkSimulation;
import io.millrace.sim.readers.ReaderSimulation;
import io.millrace.sim.restore.RestoreSimulation;
import io.millrace.sim.rollback.RollbackSimulation;
import io.millrace.sim.split.SplitSimulation;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The simulations that can run with a seed.
enum Scenario {
    CRASHES {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            (trace == null ? new CrashScenario(seed) : new CrashScenario(seed, trace)).run();
        }
    },
    RETRIES {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new RetryScenario(seed, trace).run();
        }
    },
    COMPACTIONS {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new CompactionScenario(seed, trace).run();
        }
    },
    REPLICATION {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ReplicationScenario(seed, trace).run();
        }
    },
    DAYS {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ClusterSimulation(seed, trace).run();
        }
    },
    REASSIGNMENTS {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ClusterSimulation(ClusterScenario.REASSIGNMENTS, seed, trace).run();
        }
    },
    GROWTH {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ClusterSimulation(ClusterScenario.GROWTH, seed, trace).run();
        }
    },
    LARGE {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ClusterSimulation(ClusterScenario.LARGE, seed, trace).run();
        }
    },
    REMOVALS {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ClusterSimulation(ClusterScenario.REMOVALS, seed, trace).run();
        }
    },
    SHARES {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ClusterSimulation(ClusterScenario.SHARES, seed, trace).run();
        }
    },
    DISKS {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ClusterSimulation(ClusterScenario.DISKS, seed, trace).run();
        }
    },
    DELAYS {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ClusterSimulation(ClusterScenario.DELAYS, seed, trace).run();
        }
    },
    STREAMS {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ClusterSimulation(ClusterScenario.STREAMS, seed, trace).run();
        }
    },
    QUEUES {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ClusterSimulation(ClusterScenario.QUEUES, seed, trace).run();
        }
    },
    EXPIRY {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ClusterSimulation(ClusterScenario.EXPIRY, seed, trace).run();
        }
    },
    TIERING {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ClusterSimulation(ClusterScenario.TIERING, seed, trace).run();
        }
    },
    SICKNESS {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ClusterSimulation(ClusterScenario.SICKNESS, seed, trace).run();
        }
    },
    ZONES {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ClusterSimulation(ClusterScenario.ZONES, seed, trace).run();
        }
    },
    SPLITS {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new SplitSimulation(seed, trace).run();
        }
    },
    READERS {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new ReaderSimulation(seed, trace).run();
        }
    },
    ROLLBACKS {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new RollbackSimulation(seed, trace).run();
        }
    },
    RESTORES {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new RestoreSimulation(seed, trace).run();
        }
    },
    LINKS {
        @Override
        void run(long seed, @Nullable Consumer<String> trace) {
            new LinkSimulation(seed, trace).run();
        }
    };

    private static final int TRACE_LINES = 80;

    /// @param trace receives each step; null for none
    /// @throws InvariantViolation when an invariant does not hold
    abstract void run(long seed, @Nullable Consumer<String> trace);

    /// Runs [Seeds#range] of `defaultCount`. `-Dsim.seed=` runs one seed with its trace.
    void runSeeds(int defaultCount) {
        var given = Long.getLong("sim.seed");
        if (given != null) {
            run(given, System.out::println);
            return;
        }
        var seeds = Seeds.range(defaultCount);
        long startNs = System.nanoTime();
        for (long seed : seeds) runOne(seed);
        System.out.printf("%s: %d seeds in %d ms%n", this, seeds.length, (System.nanoTime() - startNs) / 1_000_000);
    }

    private void runOne(long seed) {
        try {
            run(seed, null);
        } catch (InvariantViolation e) {
            fail("seed %d: %s%n%s".formatted(seed, e.getMessage(), trace(seed)), e);
        }
    }

    /// The last steps of a failing seed.
    private String trace(long seed) {
        var lines = new ArrayDeque<String>();
        try {
            run(seed, line -> {
                if (lines.size() == TRACE_LINES) lines.removeFirst();
                lines.add(line);
            });
        } catch (InvariantViolation e) {
            lines.add(String.valueOf(e.getMessage()));
        }
        return String.join("\n", lines);
    }
}
