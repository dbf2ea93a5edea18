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
/// - Authentication: [ClusterKey], [PeerIdentity], [Handshake], [ServerHandshake], [RefusalLogLimiter]
/// - Message formats: [PeerApi], [RpcHeader], [KafkaFrames], [FetchMessages], [DurableOffsetsMessage],
///   [UserRequest]
/// - Kafka requests to other brokers: [BrokerClient], [RemoteBrokerClient]
/// - Replication: [LeaderEndpoint], [RemoteLeaderEndpoint], [FetchPosition], [FetchResult], [FetchedPartition],
///   [DurableOffset], [ProducerSnapshotField], [PurgePointField], [SegmentAgeField]
/// - Pushed replication: [ReplicationStream], [RemoteReplicationStream], [PushMessage], [PushedPartition],
///   [FollowerReport], [PushListener]
///
/// Read [PeerServer] and [RpcChannel] first.
@NullMarked
package io.millrace.rpc;

import org.jspecify.annotations.NullMarked;
