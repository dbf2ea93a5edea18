/// # client.deadletter: dead letters, and what is done with them
///
/// A dead letter is a copy of a record that an application could not process, in a topic of its own. Its headers
/// tell where it is from. [DeadLetterOrigin] reads them, also those of Spring Kafka, Kafka Connect and Kafka
/// Streams. [DeadLetterStates] knows which dead letters were sent back to their source, and [RedriveProgress] is
/// how that is stored.
///
/// [Redrive] decides what is sent back, and [DeadLetterPurge] what is deleted. Commands and the REST API read the
/// topic, and do what these say. So both do the same.
///
/// Used by `cli` and `http`. No I/O.
@NullMarked
package io.millrace.client.deadletter;

import org.jspecify.annotations.NullMarked;
