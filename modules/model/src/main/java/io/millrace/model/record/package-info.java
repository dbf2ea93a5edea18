/// # model.record: record batches as views over bytes
///
/// Kafka's record format v2 (KIP-98):
///
/// - [RecordBatch] reads the header of a batch and updates it in place
/// - [BatchParser] splits untrusted bytes into validated batches
/// - [BatchBuilder] builds small uncompressed batches
/// - [OneTimeProducers] are the producer ids of requests that may be repeated
/// - [DueTime] reads the headers of records that are delivered later; [DelayProducers] are the producers that
///   write them to their topics then
/// - [Cancellations] recognizes batches that only cancel such records; [TimeToLive] says when a record expires
/// - [TransactionMarker] is the content of a control batch
/// - [RecordScanner] checks the records of a batch without making objects of them
/// - [RecordSelector] selects records by their headers on that occasion, and [Selection] is the result; a batch
///   keeps its [BatchSelections] until it is appended
/// - [RecordReader], [BatchDecompressor], [BatchCompressor], [BatchFilter] are interfaces for everything that
///   needs codecs; `wire` implements them
///
/// What it is for:
///
/// - **Responsible for** the layout, the checksum and the validity of batches.
/// - **Not responsible for** codecs, files, brokers.
@NullMarked
package io.millrace.model.record;

import org.jspecify.annotations.NullMarked;
