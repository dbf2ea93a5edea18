/// # registry.avro: Avro schemas
///
/// - **Responsible for** parsing, comparing and printing Avro schemas with the Avro library, and for decoding
///   records to JSON and back.
/// - **Not responsible for** resolving references: the caller provides all texts.
/// - **Used by** `registry.state`. The library is loaded with the first Avro schema.
/// - **Thread** any.
///
/// Read [AvroSchema] first; [AvroDecoder] reads records, and [AvroEncoder] writes them.
@NullMarked
package io.millrace.registry.avro;

import org.jspecify.annotations.NullMarked;
