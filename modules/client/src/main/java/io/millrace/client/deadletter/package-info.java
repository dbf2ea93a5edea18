/// # client.deadletter: dead letters, and what is done with them
///
/// A dead letter is a copy of a record that an application could not process, in a topic of its own. Its headers
/// tell where it is from. [DeadLetterOrigin] reads them, also those of Spring Kafka, Kafka Connect and Kafka
/// Streams. [DeadLetterStates] knows which dead letters were sent back to their source, and [RedriveProgress] is
/// how that is stored.
///
/// [RedriveRun] sends dead letters back: [Redrive] decides which, [RedriveSources] asks the cluster where they may
/// go, and [RedriveTransactions] writes them. [DeadLetterPurge] decides what is deleted. The command line and the
/// REST API only read the topic, so both do the same.
///
/// Used by `cli` and `http`. Requests block; an object belongs to the thread that created it. Read [RedriveRun]
/// first.
@NullMarked
package io.millrace.client.deadletter;

import org.jspecify.annotations.NullMarked;
