package io.millrace.acceptance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/// Writes `target/results-by-tag`, from which `.ci/run` takes the results of the parts that have shared this JVM.
///
/// Each line has a tag, `passed` or `failed`, and the tag's share of the seconds of the run. Scenarios share the
/// time in proportion to their durations and weights. Synchronized: the threads of all tests call it.
public final class ResultsByTag implements TestExecutionListener {

    private static final Path FILE = Path.of("target", "results-by-tag");

    private final long startNs = System.nanoTime();
    private final Map<TestIdentifier, Long> startsNs = new HashMap<>();
    private final Map<String, Long> loadsByTag = new TreeMap<>();
    private final Set<String> failedTags = new HashSet<>();
    private long totalLoad;

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        if (Admission.isScenario(test)) startsNs.put(test, System.nanoTime());
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            // Only the engine has no tags. Its failure, as in closing the shared node, concerns all scenarios.
            if (test.getTags().isEmpty()) failedTags.addAll(loadsByTag.keySet());
            test.getTags().forEach(tag -> failedTags.add(tag.getName()));
        }
        var start = startsNs.remove(test);
        if (start == null) return;
        long load = (System.nanoTime() - start) * Admission.weightOf(Admission.classOf(test));
        totalLoad += load;
        test.getTags().forEach(tag -> loadsByTag.merge(tag.getName(), load, Long::sum));
    }

    @Override
    public synchronized void testPlanExecutionFinished(TestPlan plan) {
        double secondsPerLoad = (System.nanoTime() - startNs) / 1e9 / totalLoad;
        var lines = new ArrayList<String>();
        loadsByTag.forEach((tag, load) -> lines.add(
                tag + (failedTags.contains(tag) ? " failed " : " passed ") + Math.round(load * secondsPerLoad)));
        try {
            Files.write(FILE, lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
