/// # rpc: requests between nodes, client and server
///
/// Each node has one port for the other nodes. On a new connection both sides first prove that they know the
/// cluster key. After that the client sends requests and the server responds.
///
/// - **Responsible for** authentication between nodes, the list of requests ([PeerApi]), connections, timeouts,
///   and Kafka's APIs as brokers use them among each other.
/// - **Not responsible for** what the requests mean: Raft, the controller, partitions. Their bodies are opaque
///   bytes here.
/// - **Used by** `replica` and `quorum`; `node` creates the server and the channels.
/// - **Thread** a channel belongs to the event loop that it was opened for, an inbound connection to its own event
///   loop.
///
/// Types by topic:
///
/// - Client: [RpcChannelFactory], [RpcChannel], [RpcConnection], [PendingRequest], [RpcResult], [HostResolver]
/// - Server: [PeerServer], [PeerHandler], [RpcCaller], [PeerConnection], [PeerAuthenticationListener],
///   [LoopAffinity]
/// - Authentication: [ClusterKey], [KeyRing], [PeerIdentity], [Handshake], [ServerHandshake], [RefusalLogLimiter]
/// - Stored secrets: [SealedText]
/// - Message formats: [PeerApi], [RpcHeader], [KafkaFrames], [UserRequest]
/// - Kafka requests to other brokers: [BrokerClient], [RemoteBrokerClient]
///
/// The messages between a leader and its followers are in the package `replication`.
///
/// Read [PeerServer] and [RpcChannel] first.
///
/// ## Communication between nodes
///
/// Each node has a second port for the other nodes. Raft, controller commands, heartbeats, metadata and
/// replication use it, as frames with Kafka's request header. API keys from 20000 are Millrace's own (`PeerApi`),
/// the others are Kafka's and are handled by `broker`. A connection is encrypted with TLS, and both sides prove
/// that they know the cluster key (`Handshake`, docs/decisions/0025). Until then no other request is processed,
/// and a frame may have at most 64 KiB.
///
/// An `RpcChannel` is one connection for one purpose, on one loop. Each request gets exactly one result: a
/// response or a failure. Because responses arrive in order, a timeout closes the connection. If both nodes have
/// the same number of loops, the loop with the same index serves the other end, which then owns all partitions
/// that a follower replicates there (`LoopAffinity`). Only on a `ReplicationStream` does the server send frames
/// without a request. Clients, replication and the other traffic of nodes have separate memory
/// (docs/decisions/0069).
@NullMarked
package io.millrace.rpc;

import org.jspecify.annotations.NullMarked;
