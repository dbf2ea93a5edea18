package io.millrace.lint;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// A test, as its source declares it. The formatter gives each annotation a line, so reading lines is enough: parsing
/// all tests would take ten seconds.
///
/// @param runner    the module that runs the test in a build of all modules
/// @param className the top-level class; for an abstract class, with the suffix of its subclasses
/// @param tags      the tags of the method and of the classes around it
record TestMethod(Path file, String runner, String className, String name, Set<String> tags) {

    private static final Pattern TEST =
            Pattern.compile("@([\\w.]+\\.)?(Test|ParameterizedTest|RepeatedTest|TestFactory|TestTemplate)\\b");
    private static final Pattern TAG = Pattern.compile("@(?:[\\w.]+\\.)?Tag\\(\"(.+)\"\\)");
    private static final Pattern CLASS = Pattern.compile("(?:[a-z]+ )*class (\\w+)");
    private static final Pattern METHOD = Pattern.compile("(?:[\\w<>.?]+ )+(\\w+)\\(");

    /// The tests of all modules.
    static List<TestMethod> all() throws IOException, InterruptedException {
        var tests = new ArrayList<TestMethod>();
        for (var file : Sources.withSuffix(".java", Sources.all()))
            if (Sources.name(file).contains("/src/test/java/"))
                tests.addAll(in(file, runnerOf(file), Files.readAllLines(file)));
        return tests;
    }

    static List<TestMethod> in(Path file, String runner, List<String> lines) {
        var tests = new ArrayList<TestMethod>();
        var classTagsByIndent = new TreeMap<Integer, Set<String>>();
        var tags = new HashSet<String>();
        var className = "";
        int testIndent = -1;
        for (var line : lines) {
            var text = line.stripLeading();
            int indent = line.length() - text.length();
            if (text.startsWith("@")) {
                if (TEST.matcher(text).lookingAt()) testIndent = indent;
                TAG.matcher(text).results().forEach(tag -> tags.add(tag.group(1)));
            } else if (indent == testIndent) {
                var method = METHOD.matcher(text);
                if (!method.lookingAt()) continue;
                classTagsByIndent.headMap(indent).values().forEach(tags::addAll);
                tests.add(new TestMethod(file, runner, className, method.group(1), Set.copyOf(tags)));
                tags.clear();
                testIndent = -1;
            } else if (text.contains("class ")) {
                var type = CLASS.matcher(text);
                if (!type.lookingAt()) continue;
                if (indent == 0) className = type.group(1) + (text.contains("abstract ") ? "Test" : "");
                classTagsByIndent.put(indent, Set.copyOf(tags));
                tags.clear();
            }
        }
        return tests;
    }

    /// `DeferredTestsTest` in `dist` checks that `unit` and `simulations` have the tests that are left to them.
    private static String runnerOf(Path file) throws IOException {
        var folder = Sources.CHECKOUT.resolve(Sources.name(file).split("/src/test/java/", 2)[0]);
        var pom = Files.readString(folder.resolve("pom.xml"));
        var module = pom.split("</parent>", 2)[1].split("</?artifactId>", 3)[1];
        if (pom.contains("<tests.deferred>false<")) return module;
        return module.equals("sim") ? "simulations" : "unit";
    }

    @Override
    public String toString() {
        return className + "#" + name;
    }
}
