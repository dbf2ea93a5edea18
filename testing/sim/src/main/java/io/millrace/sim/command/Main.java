package io.millrace.sim.command;

import io.millrace.node.logging.StderrLogProvider;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.cluster.ClusterScenario;
import io.millrace.sim.cluster.SimulationLogProvider;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// `millrace sim`: runs cluster simulations from the command line, and reports violated invariants.
public final class Main {

    private static final int VIOLATION_FOUND = 1;
    private static final int INVALID_ARGUMENTS = 2;
    private static final String SEED = "--seed";
    private static final String SEEDS = "--seeds";
    private static final String FROM = "--from";
    private static final String JOBS = "--jobs";
    private static final String LOG = "--log";
    private static final String SCENARIO = "--scenario";
    private static final String ALL_SCENARIOS = "all";
    private static final Set<String> LEVELS = Set.of("error", "warn", "info", "debug", "trace");

    private static final String HELP = """
        Usage: millrace sim --seed N [--scenario S] [--log LEVEL]
               millrace sim --seeds COUNT [--scenario S] [--from N] [--jobs N]
        Simulate whole clusters in one process, in simulated time: nodes crash, pause, lose power and are
        partitioned while clients produce and consume. This starts no servers, writes no files and uses no network.

          --seed N       Run one seed and print its events. The same seed gives the same run.
          --seeds COUNT  Run this many seeds, and print those that violate an invariant.
          --from N       The first seed (default 1), to continue an earlier search.
          --jobs N       Seeds to run in parallel (default: number of processors).
          --scenario S   What else happens: nothing (fixed, the default), partitions move between nodes
                         (reassignments), nodes join, and the cluster balances itself (growth), nodes are
                         cordoned, drained, replaced and removed (removals), nodes are only brokers or
                         only controllers (roles), disks of nodes fail and are
                         replaced (disks), clients also write delayed records (delays), share groups process
                         the records (shares), naive workers process a queue with many features at once (queues),
                         thirty nodes balance themselves (large), one node is slow or hard to reach (sickness),
                         two to nine nodes in uneven racks lose nodes and whole racks (zones),
                         a streams group with standby and warm-up tasks processes the records (streams),
                         clusters come back from their object store after disasters (restores),
                         disks go back to snapshots, with their metadata, while clients run (rollbacks),
                         a topic grows in key order while groups and an ordered queue read it (splits),
                         consumers of all habits must get the same records as from a plain topic (readers),
                         tombstones, producers, offsets and tokens expire within seconds (expiry), all topics are
                         tiered to an object store that fails and lies (tiering), or two clusters hand topics over by a
                         link, and back (links). With --seeds also several, separated by commas, or all.
          --log LEVEL    Also print the nodes' own logs: error, warn, info, debug or trace.

        Exit codes: 0 no violations; 1 violations found; 2 invalid arguments.
        """;

    private Main() {}

    public static void main(String... args) {
        System.exit(run(args));
    }

    /// @param args may start with `sim`, as the launcher passes it
    private static int run(String... args) {
        var options = args.length > 0 && args[0].equals("sim") ? Arrays.copyOfRange(args, 1, args.length) : args;
        if (options.length == 0
                || Arrays.asList(options).contains("--help")
                || Arrays.asList(options).contains("-h")) {
            System.out.print(HELP);
            return 0;
        }
        try {
            var flags = parseOptions(options);
            installLogging(flags.getOrDefault(LOG, ""));
            var scenario = flags.getOrDefault(SCENARIO, ClusterScenario.FIXED.option());
            if (flags.containsKey(SEED) && (scenario.contains(",") || scenario.equals(ALL_SCENARIOS)))
                throw new IllegalArgumentException("--seed runs one scenario; for several, use --seeds 1 --from N");
            if (flags.containsKey(SEED)) return runSeed(ClusterScenario.ofOption(scenario), number(flags, SEED, 0));
            var scenarios = scenario.equals(ALL_SCENARIOS)
                    ? List.of(ClusterScenario.values())
                    : Arrays.stream(scenario.split(",", -1))
                            .map(ClusterScenario::ofOption)
                            .toList();
            long first = number(flags, FROM, 1);
            int jobs = (int) number(flags, JOBS, Runtime.getRuntime().availableProcessors());
            long count = number(flags, SEEDS, 0);
            return new SeedSearch(scenarios, first, count, Math.max(1, jobs), SeedSearch::runSeed).run()
                    ? 0
                    : VIOLATION_FOUND;
        } catch (IllegalArgumentException e) {
            System.err.println("millrace sim: " + e.getMessage() + "; see millrace sim --help");
            return INVALID_ARGUMENTS;
        }
    }

    private static Map<String, String> parseOptions(String... options) {
        var flags = new LinkedHashMap<String, String>();
        for (int i = 0; i < options.length; i += 2) {
            if (!Set.of(SEED, SEEDS, FROM, JOBS, LOG, SCENARIO).contains(options[i]))
                throw new IllegalArgumentException("unknown option " + options[i]);
            if (i + 1 == options.length) throw new IllegalArgumentException(options[i] + " needs a value");
            flags.put(options[i], options[i + 1]);
        }
        if (flags.containsKey(SEED) == flags.containsKey(SEEDS))
            throw new IllegalArgumentException("use either --seed or --seeds");
        return flags;
    }

    private static long number(Map<String, String> flags, String flag, long defaultValue) {
        var text = flags.get(flag);
        if (text == null) return defaultValue;
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("%s %s is not a number".formatted(flag, text), e);
        }
    }

    /// Installs the log provider. Must be called before the first logger is created.
    private static void installLogging(String level) {
        if (!level.isEmpty() && !LEVELS.contains(level))
            throw new IllegalArgumentException(
                    "--log %s is not one of error, warn, info, debug, trace".formatted(level));
        SimulationLogProvider.install(level);
    }

    private static int runSeed(ClusterScenario scenario, long seed) {
        try {
            var simulation = SeedSearch.simulation(scenario, seed, System.out::println);
            StderrLogProvider.setLinePrefix(simulation::timeAndHost);
            simulation.run();
            System.out.println("no violations found");
            return 0;
        } catch (InvariantViolation e) {
            System.out.println("VIOLATION " + e.getMessage());
            return VIOLATION_FOUND;
        }
    }
}
