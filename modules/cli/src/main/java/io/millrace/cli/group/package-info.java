/// The commands `millrace group ...`: inspect consumer groups and share groups, and change their offsets and members.
///
/// Every command that changes committed offsets first saves them in a file of the user ([OffsetBackups]), from
/// which `group reset-offsets --undo` restores them.
@NullMarked
package io.millrace.cli.group;

import org.jspecify.annotations.NullMarked;
