package io.millrace.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/// Makes a ShareFetch or ShareAcknowledge one without a share session, as a tagged field. The member id then names
/// a lease: its records stay locked when the connection ends, and any connection can acknowledge them. The session
/// epoch is ignored, and each ShareFetch names all its partitions.
///
/// Accepting, releasing or rejecting a finished record succeeds, so that a request can be repeated. But a record
/// that may have become a dead letter cannot be accepted.
public final class LeaseField {
    /// The longest lock and the longest delay: 12 hours.
    public static final int MAX_MS = 12 * 3_600_000;

    /// Stands for the lock duration or the backoff of the group. In a renewal, for the length that the lock has.
    public static final int OF_GROUP = -1;

    /// The rest of a longer error is cut off.
    public static final int MAX_ERROR_CHARS = 1_000;

    private static final int SIZE_BYTES = 2 * Integer.BYTES + 1;

    /// What a request asks for.
    ///
    /// @param lockMs  for how long fetched or renewed records are locked, or [#OF_GROUP]. A group that forbids
    ///                renewals allows no more than its own duration
    /// @param delayMs after which released records are delivered again, or [#OF_GROUP]
    /// @param isProbe the fetch takes no records: it waits until a partition may have some, and the response
    ///                has that partition without records
    /// @param error   why records are released or rejected, for their dead letters; older nodes ignore it
    public record Lease(int lockMs, int delayMs, boolean isProbe, String error) {

        public Lease {
            if (error.codePointCount(0, error.length()) > MAX_ERROR_CHARS)
                error = error.substring(0, error.offsetByCodePoints(0, MAX_ERROR_CHARS));
        }

        /// Without an error.
        public Lease(int lockMs, int delayMs, boolean isProbe) {
            this(lockMs, delayMs, isProbe, "");
        }
        /// Whether the times are in range.
        public boolean isValid() {
            return (lockMs == OF_GROUP || (0 < lockMs && lockMs <= MAX_MS)) && OF_GROUP <= delayMs && delayMs <= MAX_MS;
        }
    }

    private LeaseField() {}

    public static void write(Lease lease, ApiMessage request) {
        var error = lease.error().getBytes(UTF_8);
        var content = ByteBuffer.allocate(SIZE_BYTES + error.length)
                .putInt(lease.lockMs())
                .putInt(lease.delayMs());
        content.put((byte) (lease.isProbe() ? 1 : 0)).put(error);
        PrivateTag.LEASE.add(content.array(), request);
    }

    /// Empty for the request of a share session.
    public static Optional<Lease> read(ApiMessage request) {
        return PrivateTag.LEASE
                .find(request, SIZE_BYTES)
                .map(in -> new Lease(
                        in.getInt(),
                        in.getInt(),
                        in.get() != 0,
                        UTF_8.decode(in).toString()));
    }
}
