/// Creates the replicas, coordinators and request handlers of a node, and their periodic tasks on the event
/// loops. The simulator runs the same classes. Read [BrokerRuntime] first.
@NullMarked
package io.millrace.node.partition;

import org.jspecify.annotations.NullMarked;
