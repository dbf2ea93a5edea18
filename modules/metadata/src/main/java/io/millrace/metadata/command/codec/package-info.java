/// # metadata.command.codec: commands and responses as bytes
///
/// `ControllerCommandCodec` encodes the commands that a node sends to the controller, and says which feature level
/// each command needs. `ControllerResponseCodec` encodes the responses. The other classes are parts of the first.
///
/// - **Responsible for** type ids, versions and layouts that nodes of different releases agree on.
/// - **Not responsible for** validating a command, or sending it.
/// - **Used by** `quorum`.
/// - **Thread** the codecs have no state, and can be used from any thread.
///
/// Read `ControllerCommandCodec` first.
@NullMarked
package io.millrace.metadata.command.codec;

import org.jspecify.annotations.NullMarked;
