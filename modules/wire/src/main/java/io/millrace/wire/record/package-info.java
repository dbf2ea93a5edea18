/// # wire.record: reading and rewriting record batches
///
/// - **Responsible for** the compression codecs, and the records inside compressed batches.
/// - **Not responsible for** the header of a batch (`model.record`), or requests.
/// - **Used by** the modules that read or rewrite batches. Most get these classes as interfaces of `model.record`.
/// - **Thread** any thread, except for [KafkaBatchDecompressor], which reuses its memory.
///
/// Read [KafkaRecordReader] first.
@NullMarked
package io.millrace.wire.record;

import org.jspecify.annotations.NullMarked;
