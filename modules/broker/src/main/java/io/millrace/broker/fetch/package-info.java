/// The APIs that read records and look up offsets: Fetch for consumers ([WaitingFetch]) and followers
/// ([FollowerFetchHandler]), ListOffsets, OffsetForLeaderEpoch.
@NullMarked
package io.millrace.broker.fetch;

import org.jspecify.annotations.NullMarked;
