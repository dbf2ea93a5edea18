package io.millrace.cli.records;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.StandardOutput;
import io.millrace.cli.command.TimestampFormat;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/// A template for printing records, such as `%p:%o %k=%v`.
///
/// `%t` topic, `%p` partition, `%o` offset, `%k` key, `%v` value, `%h` headers, `%T` timestamp in milliseconds,
/// `%D` timestamp as a date, `%%` a percent sign. Escapes: `\n`, `\t`, `\r`, `\0`, `\\`. Keys and values are
/// printed byte for byte.
final class Template {

    /// Either literal text or a placeholder.
    private record Piece(String text, char placeholder) {}

    private static final char LITERAL = 0;
    private static final String PLACEHOLDERS = "tpokvhTD";

    private final List<Piece> pieces;

    private Template(List<Piece> pieces) {
        this.pieces = pieces;
    }

    static Template parse(String text) throws CommandException {
        var pieces = new ArrayList<Piece>();
        var plain = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c != '%' && c != '\\') {
                plain.append(c);
                continue;
            }
            if (++i == text.length()) throw CommandException.usage("the template ends with a single " + c);
            char next = text.charAt(i);
            if (c == '\\') {
                plain.append(unescapeChar(next));
            } else if (next == '%') {
                plain.append('%');
            } else if (PLACEHOLDERS.indexOf(next) >= 0) {
                addLiteral(pieces, plain);
                pieces.add(new Piece("", next));
            } else {
                throw CommandException.usage(
                        "%" + next + " has no meaning in a template; use %t %p %o %k %v %h %T %D or %%");
            }
        }
        addLiteral(pieces, plain);
        return new Template(List.copyOf(pieces));
    }

    private static void addLiteral(List<Piece> pieces, StringBuilder plain) {
        if (plain.isEmpty()) return;
        pieces.add(new Piece(plain.toString(), LITERAL));
        plain.setLength(0);
    }

    /// Replaces the escapes `\n`, `\t`, `\r`, `\0` and `\\`.
    static String unescape(String text) throws CommandException {
        var plain = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\' && ++i == text.length())
                throw CommandException.usage("'" + text + "' ends with a single backslash");
            plain.append(c == '\\' ? unescapeChar(text.charAt(i)) : c);
        }
        return plain.toString();
    }

    private static char unescapeChar(char escaped) throws CommandException {
        return switch (escaped) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case '0' -> '\0';
            case '\\' -> '\\';
            default ->
                throw CommandException.usage("\\" + escaped + " has no meaning here; use \\n, \\t, \\r, \\0 or \\\\");
        };
    }

    void print(ConsumerRecord<byte[], byte[]> record, StandardOutput out) {
        for (var piece : pieces) {
            switch (piece.placeholder()) {
                case LITERAL -> out.print(piece.text());
                case 't' -> out.print(record.topic());
                case 'p' -> out.print(Integer.toString(record.partition()));
                case 'o' -> out.print(Long.toString(record.offset()));
                case 'k' -> RecordPrinter.printBytes(record.key(), Codec.TEXT, out);
                case 'v' -> RecordPrinter.printBytes(record.value(), Codec.TEXT, out);
                case 'h' -> RecordPrinter.printHeaders(record, Codec.TEXT, out);
                case 'T' -> out.print(Long.toString(record.timestamp()));
                case 'D' -> out.print(TimestampFormat.formatUtc(record.timestamp()));
                default -> throw new IllegalStateException("unknown placeholder: " + piece.placeholder());
            }
        }
    }
}
