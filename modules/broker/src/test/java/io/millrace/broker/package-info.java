/// Tests call the handlers directly. Tests of groups use one coordinator shard in memory. Tests of records use a
/// real log directory with simulated event loops, file threads and clock ([BrokerFixture]). Codecs are compared
/// with Kafka's own.
@NullMarked
package io.millrace.broker;

import org.jspecify.annotations.NullMarked;
