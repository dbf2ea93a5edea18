/// # metadata.command: what nodes ask of the controller
///
/// A [ControllerCommand] belongs to one of the interfaces for a subject, such as [TopicCommand], and gets a
/// [ControllerResponse]. The package `codec` encodes both for their way between nodes.
///
/// - **Responsible for** the commands and responses as values.
/// - **Not responsible for** deciding them (`metadata.controller`).
/// - **Used by** every module that changes the metadata.
/// - **Thread** any thread; everything is immutable.
///
/// Read [ControllerCommand] first.
@NullMarked
package io.millrace.metadata.command;

import org.jspecify.annotations.NullMarked;
