/// # json: reading and writing JSON
///
/// All JSON of the product is built on Jackson's streaming core, without its data binding, which would slow the
/// start of every command.
///
/// - **Not responsible for** what the members of a document mean.
/// - **Used by** `registry`, `http`, `node` and `cli`.
/// - **Thread** any; a [JsonOutput], [JsonFields] or [JsonObjectBuilder] belongs to the thread that created it.
///
/// Read [JsonValue] first.
///
/// - The tree of a document, whose numbers keep their digits: [JsonValue], [JsonValues], [JsonObjectBuilder]
/// - Conversion from and to Java's maps and lists: [Json]
/// - Field by field, without a tree: [JsonFields] reads, [JsonOutput] writes
/// - Single values as text: [JsonText]
/// - Jackson's tokens: [JsonStreams]
@NullMarked
package io.millrace.json;

import org.jspecify.annotations.NullMarked;
