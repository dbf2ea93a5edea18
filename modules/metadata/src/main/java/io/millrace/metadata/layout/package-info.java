/// # metadata.layout: the fields and the envelope of Millrace's own binary formats
///
/// [FieldWriter] and [FieldReader] encode numbers, texts, lists and maps. [VersionedMessage] puts a type, a
/// version and a length before the fields of a message. Invalid bytes cause an [UnreadableRecordException].
///
/// - **Responsible for** the bytes of a single field, and limiting the memory that invalid input can take.
/// - **Not responsible for** which fields a record or a message has, or Kafka's formats.
/// - **Used by** the codecs of `metadata`, and by the modules that add fields to Kafka's requests or store
///   objects.
/// - **Thread** a writer or a reader belongs to one thread; a [VersionedMessage] is immutable.
///
/// Read [FieldWriter] first.
@NullMarked
package io.millrace.metadata.layout;

import org.jspecify.annotations.NullMarked;
