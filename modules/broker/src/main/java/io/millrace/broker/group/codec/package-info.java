/// # broker.group.codec: the records of `__consumer_offsets`
///
/// - **Responsible for** writing and reading the records of all kinds of groups as Kafka does.
/// - **Not responsible for** what the records mean (`coordinator.group`).
/// - **Used by** `broker.group`.
/// - **Thread** any thread; the codecs have no state.
///
/// Read [GroupRecordCodec] first; [GroupRecordFields] has what the others share.
@NullMarked
package io.millrace.broker.group.codec;

import org.jspecify.annotations.NullMarked;
