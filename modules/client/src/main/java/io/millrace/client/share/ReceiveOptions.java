package io.millrace.client.share;

import java.time.Duration;
import java.util.Set;

/// What a worker asks for.
///
/// @param topics  their names; not empty
/// @param max     of messages; positive
/// @param maxWait for the first message
/// @param lockMs  for how long no other worker gets the messages; [LeaseField#OF_GROUP] for the group's duration
public record ReceiveOptions(String group, Set<String> topics, int max, Duration maxWait, int lockMs) {

    public ReceiveOptions {
        if (topics.isEmpty()) throw new IllegalArgumentException("there is no topic");
        if (max <= 0) throw new IllegalArgumentException("max is not positive: " + max);
        topics = Set.copyOf(topics);
    }
}
