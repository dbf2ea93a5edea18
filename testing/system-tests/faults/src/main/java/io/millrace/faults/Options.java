package io.millrace.faults;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The options that `testing/system-tests/cluster-faults` passes, each as `name=value`.
///
/// @param target                 the script that starts a node
/// @param stateDir               the directory for the files of the nodes
/// @param outputDir              the directory for histories and findings
/// @param namespacePrefix        the start of the names of the network namespaces
/// @param faults                 the faults to choose from, all equally often
/// @param measures               whether to only measure the outage that a fault causes
/// @param continuesAfterFindings whether to continue after a finding
/// @param topicSettings          additional topic configuration
record Options(
        Path target,
        Path stateDir,
        Path outputDir,
        String namespacePrefix,
        int nodes,
        int rounds,
        long seed,
        List<String> faults,
        boolean measures,
        boolean continuesAfterFindings,
        Map<String, String> topicSettings) {

    static Options of(String[] args) {
        var all = new HashMap<String, String>();
        var settings = new HashMap<String, String>();
        for (var arg : args) {
            var parts = arg.split("=", 2);
            if (parts.length < 2) throw new IllegalArgumentException(arg + " is not name=value");
            if (parts[0].startsWith("topic.")) {
                settings.put(parts[0].substring("topic.".length()), parts[1]);
            } else {
                all.put(parts[0], parts[1]);
            }
        }
        var faults = Arrays.asList(require(all, "faults").split(",", -1));
        faults.forEach(Fault::parseAll);
        return new Options(
                Path.of(require(all, "target")),
                Path.of(require(all, "state")),
                Path.of(require(all, "details")),
                require(all, "namespaces"),
                Integer.parseInt(require(all, "nodes")),
                Integer.parseInt(require(all, "rounds")),
                Long.parseLong(require(all, "seed")),
                faults,
                all.containsKey("measures"),
                all.containsKey("goes-on"),
                settings);
    }

    private static String require(Map<String, String> all, String name) {
        var value = all.get(name);
        if (value == null) throw new IllegalArgumentException("missing option " + name + "=");
        return value;
    }
}
