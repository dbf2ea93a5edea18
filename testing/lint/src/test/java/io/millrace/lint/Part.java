package io.millrace.lint;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.EngineDescriptor;
import org.junit.platform.launcher.TagFilter;

/// A row of `.ci/parts`, whose heading describes the columns.
record Part(String name, String tier, List<String> modules, String classes, String tags, String options) {

    static List<Part> all() throws IOException {
        return Files.readAllLines(Sources.CHECKOUT.resolve(".ci/parts")).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> (line + " ").split(" +", 6))
                .map(row -> new Part(row[0], row[1], List.of(row[2].split(",", -1)), row[3], row[4], row[5].strip()))
                .toList();
    }

    /// Whether this part runs the test.
    boolean has(TestMethod test) {
        return modules.contains(test.runner())
                && test.className().endsWith(classes)
                && (tier.equals("nightly") || !test.tags().contains("nightly"))
                && (tags.equals("-") || matches(test.tags()));
    }

    private boolean matches(Set<String> testTags) {
        var descriptor = new EngineDescriptor(UniqueId.forEngine("parts"), name) {
            @Override
            public Set<TestTag> getTags() {
                return testTags.stream().map(TestTag::create).collect(Collectors.toSet());
            }
        };
        return TagFilter.includeTags(tags).apply(descriptor).included();
    }
}
