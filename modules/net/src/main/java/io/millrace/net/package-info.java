/// # net: event loops and TCP connections
///
/// Event loops with their threads, timers and task queues, and TCP connections that carry frames
/// with a 4-byte size in front. A connection belongs to one loop. Its handler says which requests overlap, and the
/// responses are sent in the order of the requests.
///
/// - **Responsible for** selectors, sockets, receive buffers, limits on connections and memory, timeouts of peers.
/// - **Not responsible for** Kafka's APIs, the content of frames, partitions, files (it sends an
///   [OutboundFrame.FileRegion] without knowing its file).
/// - **Used by** `broker`, `rpc` and `node`; every module that schedules work takes a [Loop].
/// - **Thread** the state of a loop is accessed by one thread at a time; [Loop#execute] and [Frame#release] may be
///   called on any thread.
///
/// Types by topic:
///
/// - Event loop: [Loop], [EventLoop], `TimerQueue`, [EventLoopGroup], `LoopThread`, `SelectorDriver`,
///   `LoopSelector`.
/// - Light load: `ThreadSharing`, `LoadLevel`, `Completions`, `WatchedDescriptor`.
/// - Inbound connections: [Listener], [FrameHandler], [Connection], `Acceptor`, `ConnectionQuotas`,
///   [ConnectionRates], `UnknownClients`.
/// - Outbound connections: [Dialer], [DialHandler], [OutboundConnection], `Connector`.
/// - TLS: [TlsEngineFactory], `TlsTransport`, `TlsBuffers`, `TlsUpgrade`, `AnonymousTls`, `ForeignProtocol`,
///   `ReportedCauses`.
/// - Sockets and frames: `SocketConnection`, `Transport`, `FrameReceiver`, `ResponseQueue`, `PeerTimeouts`,
///   `RequestPause`, [RequestOrder], [Frame], [OutboundFrame].
/// - Turns of clients: `FairQueue`, `LoopClient`.
/// - Receive memory: [Traffic], `ReceiveBudget`, `ChunkPool`, `Chunk`, `DirectMemory`, `ByteBudget`.
/// - Limits and metrics: [NetLimits], `CloseReason`, `ClosingCause`, `LogRateLimiter`, `ClosingLog`,
///   `NetMetrics`.
/// - Long iterations: `IterationMeter`, `MeasuredIteration`, `LongestIteration`, `LongestActivity`, `ThreadTimes`.
///
/// Read [EventLoop] first, then `SocketConnection`, `FrameReceiver` and `ResponseQueue`. How memory is limited is
/// described at the top of `FrameReceiver` (requests) and `ResponseQueue` (responses).
///
/// ## Threads
///
/// - **Event loops**, one per core, run connections, partitions, coordinators and timers. A partition belongs to
///   one loop, by a hash. A loop never blocks. Work for a partition of another loop takes one message there and
///   one back (`Shards`). Under light load, up to eight loops take turns on one thread, so that such a message
///   wakes nobody (`ThreadSharing`, docs/decisions/0056).
/// - **Control loop**, one more event loop, for the metadata quorum, heartbeats and accepting connections. It has
///   no partitions, so it continues when a write to a disk that does not respond blocks the other loops.
/// - **TLS handshake threads**, half as many as cores and one for connections between nodes, run the key
///   operations of new connections. The loops encrypt and decrypt.
@NullMarked
package io.millrace.net;

import org.jspecify.annotations.NullMarked;
