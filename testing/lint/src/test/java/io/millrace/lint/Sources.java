package io.millrace.lint;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Finds the files of this checkout that git does not ignore. All lists are sorted.
final class Sources {

    static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

    /// Set by the profile `checks`.
    static final boolean ONLY_CHANGED = Boolean.getBoolean("lint.changed");

    private Sources() {}

    /// The files that the linters check in this run.
    static List<Path> checked() throws IOException, InterruptedException {
        return ONLY_CHANGED ? changed(CHECKOUT) : all();
    }

    static List<Path> all() throws IOException, InterruptedException {
        return existing(CHECKOUT, Program.git(CHECKOUT, "ls-files -z --cached --others --exclude-standard"));
    }

    /// The files of the current change, as `.ci/changed` defines it.
    static List<Path> changed(Path checkout) throws IOException, InterruptedException {
        var script = Program.run(checkout, List.of(".ci/changed"));
        if (script.exitCode() != 0) throw new IOException(".ci/changed: " + script.output());
        return existing(checkout, script.output());
    }

    private static List<Path> existing(Path checkout, String names) {
        return Stream.of(names.split("\0", -1))
                .map(checkout::resolve)
                .filter(Files::isRegularFile)
                .sorted()
                .distinct()
                .toList();
    }

    /// The files that Maven compiles, of the product and of the tests. Of the comments of a package, which may have
    /// one among its tests too, only the first is included.
    static List<Path> compiled(List<Path> candidates) {
        var files = new ArrayList<Path>();
        var names = new TreeSet<String>();
        for (var file : withSuffix(".java", candidates)) {
            var parts = name(file).split("/src/(main|test)/java/", 2);
            if (parts.length == 2 && (names.add(parts[1]) || !file.endsWith("package-info.java"))) files.add(file);
        }
        return files;
    }

    static List<Path> withSuffix(String suffix, List<Path> files) {
        return files.stream().filter(file -> file.toString().endsWith(suffix)).toList();
    }

    /// The path of a file within the checkout.
    static String name(Path file) {
        return CHECKOUT.relativize(file).toString();
    }
}
