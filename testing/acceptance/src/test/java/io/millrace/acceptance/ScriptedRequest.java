package io.millrace.acceptance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A command or an HTTP request of `requests.txt`, whose first lines describe the format.
///
/// @param section the heading above it
/// @param until   what its output has to contain, or else it is repeated; a regular expression
/// @param varying the JSON fields whose values depend on timing
record ScriptedRequest(String text, String section, String until, List<String> varying) {

    private static final String VARYING = "VARYING ";
    private static final String SECTION_MARK = "  # ";
    private static final Pattern ALTERNATIVES = Pattern.compile("<([^<>]*)>");
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|\\S+");
    private static final Pattern READ_ONLY = Pattern.compile("^GET |--dry-run|^millrace (why|version|export)"
            + "|^millrace( \\w+){1,2} (list|describe|status|show|count|get|check|verify|quorum|dump)\\b");

    static List<ScriptedRequest> readAll(Path file) throws IOException {
        var requests = new ArrayList<ScriptedRequest>();
        var section = "";
        var varying = List.<String>of();
        for (var line : Files.readAllLines(file)) {
            if (line.startsWith("## ")) section = line.substring(3);
            if (line.isBlank()) varying = List.of();
            if (line.startsWith(VARYING))
                varying = List.of(line.substring(VARYING.length()).split(" ", -1));
            if (line.isBlank() || line.startsWith("#") || line.startsWith(VARYING)) continue;
            var parts = line.split(" +UNTIL ", 2);
            for (var text : expand(parts[0]).toList())
                requests.add(new ScriptedRequest(text, section, parts.length == 2 ? parts[1] : "", varying));
        }
        return requests;
    }

    private static Stream<String> expand(String text) {
        var found = ALTERNATIVES.matcher(text);
        if (!found.find()) return Stream.of(text);
        return Stream.of(found.group(1).split("\\|", -1))
                .flatMap(one -> expand(text.substring(0, found.start()) + one + text.substring(found.end())));
    }

    /// Its name in `answers.txt`.
    String subject() {
        return text + SECTION_MARK + section;
    }

    static boolean isSubject(String subject) {
        return subject.contains(SECTION_MARK);
    }

    List<String> words() {
        return WORD.matcher(text)
                .results()
                .map(word -> word.group(word.group(1) == null ? 0 : 1))
                .toList();
    }

    boolean isReadOnly() {
        return READ_ONLY.matcher(text).find();
    }
}
