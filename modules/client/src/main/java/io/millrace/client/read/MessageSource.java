package io.millrace.client.read;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Where a request reads messages: partitions that it names, or those of a member of a consumer group.
public interface MessageSource extends AutoCloseable {

    /// Longer waits are interrupted to look again, so that lost rights and lost leaders are noticed.
    Duration MAX_WAIT = Duration.ofSeconds(20);

    /// How long to wait for partitions that have no leader.
    Duration RETRY = Duration.ofMillis(200);

    /// The next messages. Waits for the first one, but not longer than `timeout`.
    ///
    /// @param max of messages, at least 1
    List<StoredMessage> poll(int max, Duration timeout) throws IOException, InterruptedException;

    /// The offsets of the messages after these, by partition.
    Map<Integer, Long> nextOffsets();

    /// The id of the member of a group; empty without a group.
    String memberId();

    /// The client did not get the messages of the last poll.
    void onLost();

    /// The client will not poll again.
    @Override
    void close();
}
