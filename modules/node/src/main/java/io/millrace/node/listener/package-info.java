/// The ports for Kafka clients, with the logins and the limits of each. Created on the main thread; connections
/// run on the event loops. Read [KafkaListeners] first.
@NullMarked
package io.millrace.node.listener;

import org.jspecify.annotations.NullMarked;
