package io.millrace.registry.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.InvalidProtocolBufferException;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Parses `.proto` files, and finds what they import.
final class ProtoFiles {

    /// A file contains at least a semicolon or a brace, which a descriptor in Base64 does not.
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/=\\s]+");

    private static final Location NOWHERE = Location.get("");

    /// The parser compares the name of each type with all names before it. A type has an opening brace.
    static final int MAX_BRACES = 10_000;

    private ProtoFiles() {}

    /// @param text a `.proto` file, or its binary descriptor in Base64. Custom options of a descriptor are left out,
    ///     because only the imports tell their names
    /// @throws RuntimeException if it is neither; the parser throws several kinds
    static ProtoFileElement parse(String text) {
        return ProtoParser.Companion.parse(NOWHERE, ProtoText.masked(ProtoText.simplified(sourceOf(text))));
    }

    /// Whether parsing would take too long.
    ///
    /// @throws IllegalArgumentException for Base64 that is no descriptor
    static boolean isTooLarge(String text) {
        return sourceOf(text).chars().filter(each -> each == '{').count() > MAX_BRACES;
    }

    private static String sourceOf(String text) {
        return descriptorIn(text)
                .map(descriptor -> DescriptorPrinter.print(descriptor, new OptionPrinter(Extensions.confluent())))
                .orElse(text);
    }

    /// Parses a file as older nodes do, which lose the escapes of its strings.
    static ProtoFileElement parseUnmasked(String text) {
        return ProtoParser.Companion.parse(NOWHERE, ProtoText.simplified(text));
    }

    /// Empty if the text is a `.proto` file.
    static Optional<FileDescriptorProto> descriptorIn(String text) {
        if (!BASE64.matcher(text).matches()) return Optional.empty();
        try {
            return Optional.of(
                    FileDescriptorProto.parseFrom(Base64.getMimeDecoder().decode(text)));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("not a descriptor of a .proto file: " + e.getMessage(), e);
        }
    }

    /// The file as the parser understood it: two files that differ in blanks and comments give the same text.
    static String print(ProtoFileElement file) {
        String text = ProtoText.withByteEscapes(file.toSchema());
        // The parser begins with comments about itself.
        int start = 0;
        while (text.startsWith("//", start)) start = text.indexOf('\n', start) + 1;
        return text.substring(start).strip() + "\n";
    }

    /// As [#print]; empty if that text would be read as another file. The library prints some invalid
    /// files so, such as one with a string over two lines.
    static Optional<String> printFaithfully(ProtoFileElement file) {
        try {
            var text = print(file);
            return print(parse(text)).equals(text) ? Optional.of(text) : Optional.empty();
        } catch (RuntimeException _) { // the parser throws several kinds
            return Optional.empty();
        }
    }

    /// A generated file in the layout of [#print].
    static String reformat(String text) {
        return printFaithfully(parse(text)).orElse(text);
    }

    /// The files that `file` imports, directly or not, by their paths.
    ///
    /// @param referenced texts by path; other files have to be [KnownFiles]
    /// @throws IllegalArgumentException if one is missing
    static Map<String, ProtoFileElement> imports(ProtoFileElement file, Map<String, String> referenced) {
        var files = new LinkedHashMap<String, ProtoFileElement>();
        var open = new ArrayList<>(List.of(file));
        while (!open.isEmpty()) {
            var next = open.removeLast();
            for (var path : pathsIn(next)) {
                if (files.containsKey(path)) continue;
                var imported = referenced.containsKey(path) ? parse(referenced.get(path)) : KnownFiles.parsed(path);
                if (imported == null) {
                    throw new IllegalArgumentException("it imports \"" + path + "\", and no reference has this name");
                }
                files.put(path, imported);
                open.add(imported);
            }
        }
        return files;
    }

    /// What a file imports directly: the plain imports, then the public ones, then the weak ones.
    static List<String> pathsIn(ProtoFileElement file) {
        var paths = new ArrayList<>(file.getImports());
        paths.addAll(file.getPublicImports());
        paths.addAll(file.getWeakImports());
        paths.replaceAll(ProtoText::unmasked);
        return paths;
    }
}
