/// What all administrative operations have in common. An operation reads the state of the cluster, and computes a
/// [Plan] from it with a pure function. The plan checks everything before it changes anything.
///
/// The operations and their [Step]s are in the packages of their subjects. Commands and routes only parse and
/// present. Calls block.
@NullMarked
package io.millrace.client.plan;

import org.jspecify.annotations.NullMarked;
