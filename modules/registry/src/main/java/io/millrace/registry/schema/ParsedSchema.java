package io.millrace.registry.schema;

import io.millrace.json.JsonValue;
import io.millrace.json.TreeBudget;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A schema of any type, parsed together with the schemas that it refers to. It is immutable.
public interface ParsedSchema {

    /// A comparison may stop when it has found so many obstacles.
    int MAX_OBSTACLES = 100;

    /// The text that is stored: without what has no meaning, such as blanks.
    String canonicalText();

    /// As [#canonicalText], with everything in a fixed order if its order has no meaning.
    String normalizedText();

    /// The text in a format of the REST API: `resolved` includes the references of Avro, and `serialized` is the
    /// binary descriptor of Protobuf. Formats that the type does not have give [#canonicalText].
    String formattedText(String format);

    /// Whether both say the same, no matter which parts are written in the schema and which in references.
    boolean isEquivalentTo(ParsedSchema other);

    /// Whether a lookup that finds no equivalent schema may return `stored`, which has the same records. A
    /// registration never does: it would drop the difference.
    ///
    /// @param isNormalized whether the lookup is for the normalized form
    default boolean resembles(ParsedSchema stored, boolean isNormalized) {
        return false;
    }

    /// Why this schema cannot read all data written with `writer`, which has the same type. Empty if it can.
    List<String> obstaclesToRead(ParsedSchema writer);

    /// This schema with the [#obstaclesToRead] of the policy `LENIENT`, which differ for JSON Schema only. It is
    /// the same object each time.
    default ParsedSchema asLenientReader() {
        return this;
    }

    /// This schema with a [#decode] that keeps the branches of unions, which differs for Avro only.
    default ParsedSchema asLosslessReader() {
        return this;
    }

    /// Decodes what follows the schema id in a record, and checks it.
    default DecodedRecord decode(byte[] payload) {
        return decode(null, payload, TreeBudget.UNLIMITED);
    }

    /// Decodes a key or value whose schema id is in a header.
    ///
    /// @param restOfHeader what follows the id there: Protobuf names the message with it
    default DecodedRecord decode(byte[] restOfHeader, byte[] payload) {
        return decode(restOfHeader, payload, TreeBudget.UNLIMITED);
    }

    /// The same within a budget.
    ///
    /// @param restOfHeader null if the schema id was before the payload
    DecodedRecord decode(byte @Nullable [] restOfHeader, byte[] payload, TreeBudget budget);

    /// Decodes a key or value that is yet to be stored: what cannot be checked does not match.
    ///
    /// @param restOfHeader null if the schema id was before the payload
    default DecodedRecord validate(byte @Nullable [] restOfHeader, byte[] payload, TreeBudget budget) {
        return decode(restOfHeader, payload, budget);
    }

    /// About how much heap it keeps to check the next records, which only JSON Schema does. Any thread may ask.
    default long bytesForRecords() {
        return 0;
    }

    /// Encodes JSON as [#decode] returns it, to what follows the schema id in a record.
    EncodedRecord encode(JsonValue value);
}
