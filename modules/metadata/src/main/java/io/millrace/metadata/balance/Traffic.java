package io.millrace.metadata.balance;

/// The produce and fetch requests that a leader serves. Many small requests cost much CPU time with few bytes.
///
/// @param bytesPerSecond    records in and out
/// @param requestsPerSecond requests with records; one for several partitions counts for each of them
public record Traffic(long bytesPerSecond, long requestsPerSecond) {

    public static final Traffic NONE = new Traffic(0, 0);

    /// Not measured: the replica is a follower, or has not led for long enough. Less than any measured traffic.
    public static final Traffic UNKNOWN = new Traffic(-1, -1);

    Traffic plus(Traffic other) {
        return new Traffic(bytesPerSecond + other.bytesPerSecond, requestsPerSecond + other.requestsPerSecond);
    }

    Traffic max(Traffic other) {
        return new Traffic(
                Math.max(bytesPerSecond, other.bytesPerSecond), Math.max(requestsPerSecond, other.requestsPerSecond));
    }

    Traffic minus(Traffic other) {
        return new Traffic(bytesPerSecond - other.bytesPerSecond, requestsPerSecond - other.requestsPerSecond);
    }
}
