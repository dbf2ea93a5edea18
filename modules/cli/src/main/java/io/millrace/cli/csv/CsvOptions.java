package io.millrace.cli.csv;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `produce --format csv`, and the table that they make of an input.
public final class CsvOptions {

    /// The whole input is in memory, so that it is checked before a record is sent. A larger input is refused.
    private static final int MAX_BYTES = 64 << 20;

    /// A first line such as `sep=;`, which tells Excel the separator.
    private static final Pattern DECLARATION = Pattern.compile("\"?sep=(.)\"?[,;\t]*(?=\n)", Pattern.CASE_INSENSITIVE);

    @Option(names = "--key-column", paramLabel = "NAME", description = "CSV: the column that has the key.")
    private @Nullable String keyColumn;

    @Option(
            names = "--csv-separator",
            paramLabel = "CHAR",
            description = "CSV: what separates cells. Default: a comma, semicolon, \\t or |, as in the input.")
    private @Nullable String separator;

    @Option(
            names = "--csv-header-line",
            paramLabel = "N",
            description = "CSV: the line with the names of the columns. Default: the first below any title.")
    private @Nullable Integer headerLine;

    @Option(
            names = "--csv-encoding",
            paramLabel = "NAME",
            description = "CSV: such as windows-1250. Default: UTF-8, UTF-16 or windows-1252, as in the input.")
    private @Nullable Charset encoding;

    /// Checks the options against each other and against the format.
    ///
    /// @param hasKey whether another option gives the key
    public void validate(boolean isCsv, boolean hasKey) throws CommandException {
        if (!isCsv && (keyColumn != null || separator != null || headerLine != null || encoding != null))
            throw CommandException.usage("--key-column and the --csv options need --format csv");
        if (keyColumn != null && hasKey) throw CommandException.usage("--key and --key-column cannot be mixed");
        if (headerLine != null && headerLine < 1) throw CommandException.usage("--csv-header-line must be at least 1");
        if (separator != null && !separator.matches("\\\\t|tab|[^\"\r\n\\x{10000}-\\x{10ffff}]"))
            throw CommandException.usage("--csv-separator takes one character other than a quote, or \\t for a tab");
    }

    /// Reads the input to its end, and checks all rows.
    ///
    /// @param notes receives what was assumed or left out
    /// @throws CommandException if the input is no table, or can be read in more than one way
    public CsvTable read(InputStream input, Consumer<String> notes) throws CommandException, IOException {
        var bytes = input.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES)
            throw CommandException.usage(
                    "the table is larger than " + ByteSizeFormat.format(MAX_BYTES), "split it, with a header each");
        var lines = split(CsvText.decode(bytes, encoding, notes));
        var table = new CsvTable(lines, CsvHeader.find(lines, headerLine, keyColumn));
        table.check(notes);
        return table;
    }

    /// The same for a file, whose name begins each note and error.
    public CsvTable read(Path file, Consumer<String> notes) throws CommandException {
        try (var in = Files.newInputStream(file)) {
            return read(in, text -> notes.accept(file + ": " + text));
        } catch (IOException e) {
            throw ErrorExplanation.ofFile(e, file);
        } catch (CommandException e) {
            throw CommandException.usage(file + ": " + e.getMessage(), e.hint(), e);
        }
    }

    private CsvLines split(String text) throws CommandException {
        var declaration = DECLARATION.matcher(text);
        boolean isDeclared = declaration.lookingAt();
        var rest = isDeclared ? text.substring(declaration.end()) : text;
        if (separator != null) return new CsvLines(rest, separator.length() == 1 ? separator.charAt(0) : '\t');
        return new CsvLines(rest, isDeclared ? declaration.group(1).charAt(0) : CsvSeparator.detect(rest));
    }
}
