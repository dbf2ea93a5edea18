package io.millrace.quorum;

import io.millrace.metadata.image.Fork;
import io.millrace.model.LogDirStatus;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The request and response formats between nodes and the controller. Every response begins with the id of the
/// controller, as far as the responding node knows it, so that the caller can correct its target.
final class QuorumMessages {

    private QuorumMessages() {}

    /// An enum constant that is one byte on the wire: its ordinal. So new constants may only be added at the end.
    interface WireEnum {

        int ordinal();

        default byte code() {
            return (byte) ordinal();
        }

        /// @throws IllegalArgumentException for a value that this release does not know
        static <T> T read(T[] values, ByteBuffer in) {
            int code = in.get();
            if (code < 0 || code >= values.length)
                throw new IllegalArgumentException("unknown enum value on the wire: " + code);
            return values[code];
        }
    }

    /// Fetches the metadata that was committed after an index ([io.millrace.rpc.PeerApi#FETCH_METADATA]).
    ///
    /// @param afterIndex the index of the caller's image, or [#FULL_IMAGE] for the whole image
    /// @param maxWaitMs  how long to wait for newer metadata
    /// @param forkId     of the caller's image, since a fork uses indexes again. Older releases ignore it
    record FetchMetadataRequest(long afterIndex, int maxWaitMs, long forkId) {

        static final long FULL_IMAGE = -1;

        ByteBuffer encode() {
            return ByteBuffer.allocate(20)
                    .putLong(afterIndex)
                    .putInt(maxWaitMs)
                    .putLong(forkId)
                    .flip();
        }

        static FetchMetadataRequest decode(ByteBuffer in) {
            return new FetchMetadataRequest(in.getLong(), in.getInt(), in.hasRemaining() ? in.getLong() : Fork.NO_ID);
        }
    }

    /// What the response to a [FetchMetadataRequest] contains.
    enum UpdateKind implements WireEnum {
        /// Nothing: there is no newer metadata, or this node does not have it.
        NONE,
        /// The records between the caller's image and the one at `index`.
        RECORDS,
        /// The image at `index`, as a snapshot.
        IMAGE
    }

    record FetchMetadataResponse(int leader, UpdateKind kind, long index, ByteBuffer bytes) {

        static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

        ByteBuffer encode() {
            return ByteBuffer.allocate(13 + bytes.remaining())
                    .putInt(leader)
                    .put(kind.code())
                    .putLong(index)
                    .put(bytes.duplicate())
                    .flip();
        }

        static FetchMetadataResponse decode(ByteBuffer in) {
            return new FetchMetadataResponse(
                    in.getInt(), WireEnum.read(UpdateKind.values(), in), in.getLong(), in.slice());
        }
    }

    /// The response to a controller command ([io.millrace.rpc.PeerApi#CONTROLLER_COMMAND]).
    ///
    /// @param isDecided false when the command was not decided, and may be sent to another node
    /// @param index     of an image that includes everything the response depends on
    record CommandResponse(int leader, boolean isDecided, long index, ByteBuffer response) {

        ByteBuffer encode() {
            return ByteBuffer.allocate(13 + response.remaining())
                    .putInt(leader)
                    .put((byte) (isDecided ? 1 : 0))
                    .putLong(index)
                    .put(response.duplicate())
                    .flip();
        }

        static CommandResponse decode(ByteBuffer in) {
            return new CommandResponse(in.getInt(), in.get() != 0, in.getLong(), in.slice());
        }
    }

    /// A heartbeat ([io.millrace.rpc.PeerApi#HEARTBEAT]).
    ///
    /// @param isReady whether the node serves clients, and is not about to stop
    /// @param index   the metadata index that the node knows
    /// @param logDir  whether the node can write to its disk; null if its release does not report that
    /// @param hasStoreFailed whether it cannot use the object store; sent only if it is ready
    /// @param isOlderRelease whether it runs a release that does not balance votes; known only if it is ready, and
    ///                       can use the object store
    record HeartbeatRequest(
            int node,
            Uuid incarnation,
            boolean isReady,
            long index,
            @Nullable LogDirStatus logDir,
            boolean hasStoreFailed,
            boolean isOlderRelease) {

        private static final byte READY_OF_OLDER_RELEASE = 1;

        /// Older releases take every value but 0 for ready.
        private static final byte READY_WITHOUT_STORE = 2;

        private static final byte READY = 3;

        /// A controller of an earlier release ignores the bytes after the index.
        ByteBuffer encode() {
            byte[] status = logDir == null ? new byte[0] : logDir.encode();
            byte readiness = hasStoreFailed ? READY_WITHOUT_STORE : isOlderRelease ? READY_OF_OLDER_RELEASE : READY;
            return ByteBuffer.allocate(29 + status.length)
                    .putInt(node)
                    .putLong(incarnation.getMostSignificantBits())
                    .putLong(incarnation.getLeastSignificantBits())
                    .put(isReady ? readiness : 0)
                    .putLong(index)
                    .put(status)
                    .flip();
        }

        static HeartbeatRequest decode(ByteBuffer in) {
            int node = in.getInt();
            var incarnation = new Uuid(in.getLong(), in.getLong());
            byte readiness = in.get();
            return new HeartbeatRequest(
                    node,
                    incarnation,
                    readiness != 0,
                    in.getLong(),
                    in.hasRemaining() ? LogDirStatus.decode(in) : null,
                    readiness == READY_WITHOUT_STORE,
                    readiness == READY_OF_OLDER_RELEASE);
        }
    }

    /// The outcome of a [HeartbeatRequest].
    enum HeartbeatResult implements WireEnum {
        /// The responding node is not the controller.
        NOT_LEADING,
        /// The heartbeat was accepted.
        ALIVE,
        /// The node is not registered, or has been removed from the cluster.
        UNKNOWN,
        /// Another process has registered with the same node id since.
        REPLACED
    }

    /// @param quorumContactAgeMs how long ago the controller was in contact with a majority of the voters
    /// @param index              of the controller's metadata at that time
    record HeartbeatResponse(int leader, HeartbeatResult result, long quorumContactAgeMs, long index) {

        ByteBuffer encode() {
            return ByteBuffer.allocate(21)
                    .putInt(leader)
                    .put(result.code())
                    .putLong(quorumContactAgeMs)
                    .putLong(index)
                    .flip();
        }

        static HeartbeatResponse decode(ByteBuffer in) {
            return new HeartbeatResponse(
                    in.getInt(), WireEnum.read(HeartbeatResult.values(), in), in.getLong(), in.getLong());
        }
    }
}
