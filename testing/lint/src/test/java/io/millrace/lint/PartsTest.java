package io.millrace.lint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares `.ci/parts` with the tests. Nobody would notice a test that no part runs.
@Tag("checks")
class PartsTest {

    private static final Pattern SCALED_BY_TIER = Pattern.compile("\\bSeeds\\.(count|step)\\(");

    private static final Set<String> RUNNERS_OF_SCENARIOS = Set.of("dist", "millrace-test", "acceptance");

    private static final List<TestMethod> TESTS = new ArrayList<>();
    private static final List<Part> PARTS = new ArrayList<>();

    @BeforeAll
    static void read() throws Exception {
        TESTS.addAll(TestMethod.all());
        assertTrue(TESTS.size() > 4_000, "found only " + TESTS.size() + " tests");
        PARTS.addAll(Part.all());
    }

    @Test
    void everyTestIsInAPartOfTheFullTierUnlessItIsNightly() {
        assertNone(
                test -> !isNightly(test) && !isInVerify(test) && !isIn("full", test),
                "name the class ...Test, or ...Scenario and give it the @Tag of a part in .ci/parts");
    }

    @Test
    void everyNightlyTestIsInAPart() {
        assertNone(test -> isNightly(test) && !isIn("nightly", test), "add a part to .ci/parts");
    }

    /// A randomised test runs again, with more seeds.
    @Test
    void noTestRunsTwiceInTheFullTier() {
        assertNone(
                test -> partsOf("full", test)
                                + (isInVerify(test) && !test.tags().contains("seeds") ? 1 : 0)
                        > 1,
                "leave it out of one of the parts in .ci/parts");
    }

    /// Only nightly nodes have the options of users.
    @Test
    void everyScenarioIsInAPartOfTheNightlyTier() {
        assertNone(
                test -> test.runner().equals("acceptance") && !isIn("nightly", test),
                "give the class the @Tag of a part in .ci/parts");
    }

    /// `.ci/run` finds their results by the tag of their name.
    @Test
    void thePartsThatShareAJvmAreNamedAfterTheirTags() {
        for (var part : PARTS)
            if (part.tier().equals("full") && part.modules().contains("acceptance"))
                assertEquals(List.of(part.name() + "&full", ""), List.of(part.tags(), part.options()));
    }

    @Test
    void everyRandomisedTestRunsWithTheSeedsOfEachTier() throws IOException {
        var randomised = new HashSet<Path>();
        for (var file : TESTS.stream().map(TestMethod::file).distinct().toList())
            if (SCALED_BY_TIER.matcher(Files.readString(file)).find()) randomised.add(file);
        assertTrue(randomised.size() > 20, "found only " + randomised);
        assertNone(
                test -> randomised.contains(test.file())
                        && !((isNightly(test) || isIn("full", test)) && isIn("nightly", test)),
                "give the class @Tag(\"seeds\")");
    }

    @Test
    void everyPartHasTestsAndItsOwnName() {
        var names = new HashSet<>(List.of("full", "nightly", "status", "list", "change", "build", "scenarios"));
        for (var part : PARTS) {
            assertTrue(names.add(part.name()), part.name() + " is taken");
            assertTrue(part.modules().contains("-") || TESTS.stream().anyMatch(part::has), part + " has no tests");
        }
    }

    @Test
    void theRangesOfSeedsAreComplete() {
        var ranges = PARTS.stream()
                .map(Part::options)
                .filter(options -> options.startsWith("-Dseeds.range="))
                .toList();
        assertEquals(
                IntStream.rangeClosed(1, ranges.size())
                        .mapToObj(index -> "-Dseeds.range=" + index + "/" + ranges.size())
                        .toList(),
                ranges);
    }

    /// Otherwise a mistake in reading the sources would let everything pass.
    @Test
    void aTestHasTheTagsOfItsMethodAndOfItsClasses() {
        var source = """
            |@Tag("disks")
            |class DiskScenario {
            |    @Tag("nightly")
            |    @ParameterizedTest
            |    @CsvSource({
            |        "a b(c)"
            |    })
            |    void first(String text) {}
            |    @Nested
            |    @Tag("full")
            |    class Inner {
            |        @TestFactory
            |        Stream<DynamicTest> second() {}
            |    }
            |    void noTest() {}
            |    @Test
            |    void third() {}
            |""".replace("|", "");
        var file = Path.of("DiskScenario.java");
        assertEquals(
                List.of(
                        new TestMethod(file, "unit", "DiskScenario", "first", Set.of("disks", "nightly")),
                        new TestMethod(file, "unit", "DiskScenario", "second", Set.of("disks", "full")),
                        new TestMethod(file, "unit", "DiskScenario", "third", Set.of("disks"))),
                TestMethod.in(file, "unit", source.lines().toList()));
    }

    private static boolean isNightly(TestMethod test) {
        return test.tags().contains("nightly");
    }

    private static boolean isInVerify(TestMethod test) {
        boolean isFound = test.className().endsWith("Test")
                ? !test.runner().equals("lint")
                : test.className().endsWith("Scenario") && RUNNERS_OF_SCENARIOS.contains(test.runner());
        return isFound && !test.tags().contains("full") && !isNightly(test);
    }

    private static boolean isIn(String tier, TestMethod test) {
        return partsOf(tier, test) > 0;
    }

    private static long partsOf(String tier, TestMethod test) {
        return PARTS.stream()
                .filter(part -> part.tier().equals(tier) && part.has(test))
                .count();
    }

    private static void assertNone(Predicate<TestMethod> isWrong, String advice) {
        assertEquals(List.of(), TESTS.stream().filter(isWrong).limit(20).toList(), advice);
    }
}
