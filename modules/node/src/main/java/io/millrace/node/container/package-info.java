/// The default command of the container image, `start --container`: turns the variables and volumes that were
/// written for Apache's, Confluent's or Bitnami's image of Kafka into the settings of a node.
///
/// It writes nothing, and leaves the validation of values to `config`. Its messages name variables, but never
/// show a value that may be secret. Runs on the main thread, before the node starts. Read [ContainerSetup] first.
@NullMarked
package io.millrace.node.container;

import org.jspecify.annotations.NullMarked;
