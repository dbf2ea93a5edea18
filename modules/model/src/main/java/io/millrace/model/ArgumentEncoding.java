package io.millrace.model;

import java.nio.charset.Charset;
import java.util.Collection;
import java.util.Optional;

/// Finds arguments that the JVM could not decode. It decodes them, and file names, in the encoding of the locale.
/// In the locale C that is ASCII, and other letters are lost before the program starts.
public final class ArgumentEncoding {

    private static final char REPLACEMENT = '\uFFFD';

    private ArgumentEncoding() {}

    /// Explains the first argument with lost letters, and what to do; empty if there is none.
    ///
    /// @param encoding the encoding of the locale (`sun.jnu.encoding`)
    public static Optional<String> explain(Collection<String> arguments, Charset encoding) {
        var encoder = encoding.newEncoder();
        return arguments.stream()
                .filter(argument -> !encoder.canEncode(argument))
                .findFirst()
                .map(argument ->
                        ("'%s' has letters that do not exist in the encoding of the locale, %s; choose a UTF-8 locale,"
                                        + " for example LC_ALL=C.UTF-8 (locale -a lists them)")
                                .formatted(argument.replace(REPLACEMENT, '?'), encoding));
    }
}
