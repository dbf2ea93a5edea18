/// The replacement of the cluster's token, and of all that is derived from it. docs/decisions/0110 has the design.
///
/// - **The command** `millrace cluster replace-token` is a process of its own ([ReplaceTokenCommand]). It asks the
///   nodes at their addresses for other nodes ([TokenClient]), and makes a [ReplacementPlan] of their
///   [TokenReport]s.
/// - **A node** responds and follows the metadata ([TokenReplacement]), and keeps its [KeyFiles] up to date. That
///   happens on one thread of its own, which exists only while there is work.
///
/// Read [ReplaceTokenCommand] first.
@NullMarked
package io.millrace.node.keys;

import org.jspecify.annotations.NullMarked;
