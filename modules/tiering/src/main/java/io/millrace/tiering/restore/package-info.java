/// Decides what a restore takes from the store. Needs no running node, and belongs to one thread. Read
/// [RestorePlan] first. [TopicRestore] uses such a plan for one topic, on the first event loop of a running node.
@NullMarked
package io.millrace.tiering.restore;

import org.jspecify.annotations.NullMarked;
