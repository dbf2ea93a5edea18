/// # acceptance.client: programs that run in client processes
///
/// Compiled once, and run with each release of kafka-clients from 2.1.1 on. So they use only classes that all
/// these releases have, no other library, and nothing of the tests. Arguments are `name=value` pairs; those with
/// the prefix `client.` are settings of the Kafka client. Results are lines on standard output.
@NullMarked
package io.millrace.acceptance.client;

import org.jspecify.annotations.NullMarked;
