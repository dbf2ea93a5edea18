/// # quorum.peer: how the quorum reaches other nodes
///
/// - **Responsible for** the addresses of nodes, the channels to them, and measuring how quickly they respond.
/// - **Not responsible for** the requests that travel over these channels.
/// - **Used by** `quorum` and `quorum.balance`; `node` provides the addresses.
/// - **Thread** the quorum loop; any thread may use the addresses.
///
/// Read [PeerAddresses] first, then [PeerChannels].
@NullMarked
package io.millrace.quorum.peer;

import org.jspecify.annotations.NullMarked;
