package io.millrace.registry.schema;

/// Estimates the heap of a parsed schema from its text. A parsed schema takes ten to sixty times the size of its text,
/// and that follows the number of its words and brackets more closely than its length.
public final class ParsedSize {

    private static final int SCHEMA_BYTES = 3_000;

    /// The text as it was sent, in its canonical and normalized forms, and the names in it.
    private static final int CHARACTER_BYTES = 8;

    private ParsedSize() {}

    /// Without what a schema allocates to check records; see [ParsedSchema#bytesForRecords].
    public static long of(SchemaType type, SchemaSource source) {
        int tokenBytes = switch (type) {
            case AVRO -> 100;
            case PROTOBUF -> 250;
            case JSON -> 150;
        };
        return SCHEMA_BYTES + CHARACTER_BYTES * source.characters() + tokenBytes * tokens(source);
    }

    /// The words and opening brackets of all texts.
    public static long tokens(SchemaSource source) {
        long tokens = tokens(source.text());
        for (var text : source.referenced().values()) tokens += tokens(text);
        return tokens;
    }

    private static int tokens(String text) {
        int tokens = 0;
        boolean isInWord = false;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            boolean isWord = Character.isLetterOrDigit(next) || next == '_' || next == '"';
            if ((isWord && !isInWord) || next == '{' || next == '[') tokens++;
            isInWord = isWord;
        }
        return tokens;
    }
}
