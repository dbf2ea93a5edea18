package io.millrace.registry.protobuf;

import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Parses `.proto` files, and finds what they import.
final class ProtoFiles {

    /// Deeper files are refused, because the parser is recursive.
    private static final int MAX_DEPTH = 100;

    /// A file contains at least a semicolon or a brace, which a descriptor in Base64 does not.
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/=\\s]+");

    private static final Location NOWHERE = Location.get("");

    private ProtoFiles() {}

    /// @param text a `.proto` file, or its binary descriptor in Base64
    /// @throws RuntimeException if it is neither; the parser throws several kinds
    static ProtoFileElement parse(String text) {
        String source = text;
        if (BASE64.matcher(text).matches()) {
            var descriptor = Base64.getMimeDecoder().decode(text);
            source = DescriptorPrinter.print(DescriptorFormat.decode(descriptor));
        }
        return ProtoParser.Companion.parse(NOWHERE, withoutComments(source));
    }

    /// The file as the parser understood it: two files that differ in blanks and comments give the same text.
    static String print(ProtoFileElement file) {
        String text = file.toSchema();
        // The parser begins with comments about itself.
        int start = 0;
        while (text.startsWith("//", start)) start = text.indexOf('\n', start) + 1;
        return text.substring(start).strip() + "\n";
    }

    /// As [#print]; empty if that text would be read as another file. The library does not escape all that it
    /// prints, such as a quote in a reserved name.
    static Optional<String> printFaithfully(ProtoFileElement file) {
        try {
            var text = print(file);
            return print(parse(text)).equals(text) ? Optional.of(text) : Optional.empty();
        } catch (RuntimeException _) { // the parser throws several kinds
            return Optional.empty();
        }
    }

    /// The files that `file` imports, directly or not.
    ///
    /// @param referenced texts by path; other files have to be [KnownFiles]
    /// @throws IllegalArgumentException if one is missing
    static List<ProtoFileElement> imports(ProtoFileElement file, Map<String, String> referenced) {
        var files = new ArrayList<ProtoFileElement>();
        var seen = new HashSet<String>();
        var open = new ArrayList<>(List.of(file));
        while (!open.isEmpty()) {
            var next = open.removeLast();
            for (var path : pathsIn(next)) {
                if (!seen.add(path)) continue;
                String text = referenced.containsKey(path) ? referenced.get(path) : KnownFiles.text(path);
                if (text == null) {
                    throw new IllegalArgumentException("it imports \"" + path + "\", and no reference has this name");
                }
                var imported = parse(text);
                files.add(imported);
                open.add(imported);
            }
        }
        return files;
    }

    private static List<String> pathsIn(ProtoFileElement file) {
        var paths = new ArrayList<>(file.getImports());
        paths.addAll(file.getPublicImports());
        paths.addAll(file.getWeakImports());
        return paths;
    }

    /// Replaces comments by blanks, and checks the depth on the way.
    private static String withoutComments(String text) {
        var result = new StringBuilder(text.length());
        int depth = 0;
        int at = 0;
        while (at < text.length()) {
            char next = text.charAt(at);
            int end = at + 1;
            if (next == '"' || next == '\'') {
                end = endOfString(text, at);
            } else if (text.startsWith("//", at)) {
                end = endOf(text, "\n", at);
                next = '\n';
            } else if (text.startsWith("/*", at)) {
                end = endOf(text, "*/", at + 2);
                next = ' ';
            } else if (next == '{' || next == '[' || next == '<') {
                if (++depth > MAX_DEPTH) throw new IllegalArgumentException("it is nested too deeply");
            } else if (next == '}' || next == ']' || next == '>') {
                depth--;
            }
            if (end - at > 1 && next != '\n' && next != ' ') result.append(text, at, end);
            else result.append(next);
            at = end;
        }
        return result.toString();
    }

    private static int endOf(String text, String mark, int from) {
        int at = text.indexOf(mark, from);
        return at < 0 ? text.length() : at + mark.length();
    }

    private static int endOfString(String text, int start) {
        for (int at = start + 1; at < text.length(); at++) {
            if (text.charAt(at) == '\\') at++;
            else if (text.charAt(at) == text.charAt(start)) return at + 1;
        }
        return text.length();
    }
}
