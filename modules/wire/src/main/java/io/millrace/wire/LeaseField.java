package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// Makes a ShareFetch or ShareAcknowledge one without a share session, as a tagged field. The member id then names
/// a lease: its records stay locked when the connection ends, and any connection can acknowledge them. The session
/// epoch is ignored, and each ShareFetch names all its partitions.
///
/// Accepting, releasing or rejecting a finished record succeeds, so that a request can be repeated.
public final class LeaseField {
    /// The longest lock and the longest delay: 12 hours.
    public static final int MAX_MS = 12 * 3_600_000;

    /// Stands for the lock duration or the backoff of the group.
    public static final int OF_GROUP = -1;

    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_000;

    private static final int SIZE_BYTES = 2 * Integer.BYTES + 1;

    /// What a request asks for.
    ///
    /// @param lockMs  for how long fetched or renewed records are locked, or [#OF_GROUP]. A group that forbids
    ///                renewals allows no more than its own duration
    /// @param delayMs after which released records are delivered again, or [#OF_GROUP]
    /// @param isProbe the fetch takes no records: it waits until a partition may have some, and the response
    ///                has that partition without records
    public record Lease(int lockMs, int delayMs, boolean isProbe) {
        /// Whether the times are in range.
        public boolean isValid() {
            return (lockMs == OF_GROUP || (0 < lockMs && lockMs <= MAX_MS)) && OF_GROUP <= delayMs && delayMs <= MAX_MS;
        }
    }

    private LeaseField() {}

    public static void write(Lease lease, ApiMessage request) {
        var content = ByteBuffer.allocate(SIZE_BYTES).putInt(lease.lockMs()).putInt(lease.delayMs());
        content.put((byte) (lease.isProbe() ? 1 : 0));
        request.unknownTaggedFields().add(new RawTaggedField(TAG, content.array()));
    }

    /// Empty for the request of a share session.
    public static Optional<Lease> read(ApiMessage request) {
        for (var field : request.unknownTaggedFields()) {
            if (field.tag() != TAG || field.size() < SIZE_BYTES) continue;
            var content = ByteBuffer.wrap(field.data());
            return Optional.of(new Lease(content.getInt(), content.getInt(), content.get() != 0));
        }
        return Optional.empty();
    }
}
