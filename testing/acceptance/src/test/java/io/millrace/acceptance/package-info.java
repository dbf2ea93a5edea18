/// # acceptance: tests of real clients against a real broker process
///
/// The clients are those of [TestedClient], Kafka Streams, Spring Kafka and raw sockets. Most run in processes of
/// their own. The tests use no classes of the broker.
///
/// - **Responsible for** starting, killing and restarting brokers ([BrokerProcess]), and for checking Kafka's
///   guarantees.
/// - **Depends on** no module of Millrace but `cli`.
/// - **Runs** after the distribution is packaged: all classes named `...Scenario`. `mvn verify` leaves out those
///   with the tags `full` and `nightly`; only those may use other programs than Java ([Programs]).
///   Each class also has the tag of its part in `.ci/parts`.
/// - **Runs against Apache Kafka 4.4.0 as well**, to check the expectations of the scenarios:
///   `testing/test-module acceptance -Pfull -Dacceptance.peer=kafka -Dacceptance.kafka.lib=<directory of its jars>`.
///   [MillraceOnly] marks what Kafka does not have or does differently.
///
/// Read [BrokerProcess] first, then any scenario. Tests do not sleep: [Await] polls for conditions.
@NullMarked
package io.millrace.acceptance;

import org.jspecify.annotations.NullMarked;
