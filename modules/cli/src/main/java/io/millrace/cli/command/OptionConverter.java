package io.millrace.cli.command;

import java.util.function.Function;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Converts an option with a parser that explains what is wrong. Subclasses have a constructor without
/// parameters, so that options can name them.
public abstract class OptionConverter<T> implements ITypeConverter<T> {

    private final Function<String, T> parser;

    /// @param parser throws an `IllegalArgumentException` with a message for the user
    protected OptionConverter(Function<String, T> parser) {
        this.parser = parser;
    }

    @Override
    public final T convert(String text) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }
}
