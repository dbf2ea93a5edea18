/// Decides what a restore takes from the store. Needs no running node, and belongs to one thread. Read
/// [RestorePlan] first. [TopicRestore] uses such a plan for one topic, on the first event loop of a running node.
///
/// A topic is restored in this order: [LineageSearch] finds the topics of its name, [TopicLayout] arranges their
/// records, [TopicCopy] copies them, and [GroupMerge] computes the offsets of groups. [TopicRebuild] runs the
/// steps.
@NullMarked
package io.millrace.tiering.restore;

import org.jspecify.annotations.NullMarked;
