/// Links: copies topics, offsets and ACLs of another cluster, and moves the writers from there to here. Start with
/// [io.millrace.link.LinkRuntime].
///
/// | Package | Purpose |
/// |---|---|
/// | `admin` | answers operators and other nodes |
/// | `duty` | what one node does for a link; status and gauges |
/// | `cutover` | promotion, and the way back |
/// | `sync` | topics, settings, views, offsets and ACLs |
/// | `mirror` | what the leaders of mirrors do |
/// | `bridge` | RabbitMQ |
/// | `cluster`, `query`, `connection` | requests to both clusters |
///
/// ## Copying over a link
///
/// 1. One node runs the `MirrorDuty` of a link. `LinkSync` compares both clusters, has the controller create the
///    mirrors, and copies offsets and ACLs.
/// 2. The leader of each mirror partition compares its last batch with the source (`LogComparison`). Then
///    `MirrorFetcher` fetches, `CopiedLog` checks the batches, and `MirrorLog` appends them. Followers replicate
///    them as usual.
/// 3. While the `WriteMode` is `Mirrored`, `MirrorGate` refuses producers, or lets `Forwarding` send their batches
///    to the source.
/// 4. `Promotion` fences the source and waits for its last records. When the controller has detached the mirrors,
///    each leader aborts open transactions and records where the logs part (`CopyEnd`).
/// 5. At the former source, `Rewind` saves what lies beyond that fork, and has every replica truncate
///    (docs/decisions/0053).
///
/// On request, `LinkCheck` compares both clusters for what a link does not move.
@NullMarked
package io.millrace.link;

import org.jspecify.annotations.NullMarked;
