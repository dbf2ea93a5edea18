/// The commands `produce` and `consume`, and the formats in which they read and print records.
///
/// - `produce`: [io.millrace.cli.records.Produce] takes records from a [io.millrace.cli.records.RecordSource],
///   which uses a [io.millrace.cli.records.RecordParser], and sends them with a
///   [io.millrace.cli.records.RecordSender]
/// - `consume`: [io.millrace.cli.records.Consume] runs a [io.millrace.cli.records.ConsumeLoop], or for a share
///   group a [io.millrace.cli.records.ShareConsumeLoop]. Both print with a
///   [io.millrace.cli.records.RecordPrinter]. [io.millrace.cli.records.LastRecords] finds where `--from -10` begins
/// - share groups: a [io.millrace.cli.records.ShareMember] fetches and acknowledges, with a
///   [io.millrace.cli.records.ShareSession] at each leader. A [io.millrace.cli.records.ShareMembership] sends the
///   heartbeats
/// - `consume --exec`: a [io.millrace.cli.records.JobWorker] runs a [io.millrace.cli.records.JobProgram] for each
///   record of a share group
/// - corrupt records: [io.millrace.cli.records.DamagedRecordException], [io.millrace.cli.records.DamageSearch],
///   [io.millrace.cli.records.UnreadableOffsets]
@NullMarked
package io.millrace.cli.records;

import org.jspecify.annotations.NullMarked;
