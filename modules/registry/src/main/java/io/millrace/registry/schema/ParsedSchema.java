package io.millrace.registry.schema;

import io.millrace.json.JsonValue;
import java.util.List;

/// A schema of any type, parsed together with the schemas that it refers to. It is immutable.
public interface ParsedSchema {

    /// The text that is stored: without what has no meaning, such as blanks.
    String canonicalText();

    /// As [#canonicalText], with everything in a fixed order if its order has no meaning.
    String normalizedText();

    /// The text in a format of the REST API: `resolved` includes the references of Avro, and `serialized` is the
    /// binary descriptor of Protobuf. Formats that the type does not have give [#canonicalText].
    String formattedText(String format);

    /// Whether both say the same, no matter which parts are written in the schema and which in references.
    boolean isEquivalentTo(ParsedSchema other);

    /// Why this schema cannot read all data written with `writer`, which has the same type. Empty if it can.
    List<String> obstaclesToRead(ParsedSchema writer);

    /// Decodes what follows the schema id in a record, and checks it.
    DecodedRecord decode(byte[] payload);

    /// Encodes JSON as [#decode] returns it, to what follows the schema id in a record.
    EncodedRecord encode(JsonValue value);
}
