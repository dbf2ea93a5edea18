package io.millrace.quorum.ratis;

import io.millrace.quorum.log.RaftTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// Fetches a snapshot from another voter, for a voter that cannot use its own ones and has not the entries any
/// more.
///
/// Ratis sends a snapshot only to a voter whose log ends too early. This one has its log, and must keep it: a
/// voter that forgets entries which it has acknowledged could elect a leader without them. A snapshot has
/// committed entries only, so that of any voter will do, and there need not be a leader.
///
/// A request has the lowest index that the snapshot must have, and the position of the requested part. A response
/// has the term and the index of the last entry, the size of the snapshot, its MD5 digest, the latest committed
/// set of voters, which may be in the missing entries too, and the part.
final class RatisSnapshotTransfer {

    /// The first byte of a request; see [RatisRpc] for the others.
    static final byte REQUEST = 5;

    private static final int MAX_PART_BYTES = 1 << 20;
    private static final int HEADER_BYTES = 3 * Long.BYTES + MD5Hash.MD5_LENGTH + Integer.BYTES;
    private static final long SNAPSHOT_TIMEOUT_MS = 1_000;

    private RatisSnapshotTransfer() {}

    /// Fetches a snapshot from `node`, and adds it to `files`.
    ///
    /// @param minIndex the lowest index of a suitable snapshot
    /// @throws IOException when the node has no such snapshot now, or does not respond
    static void fetch(RaftTransport transport, int node, long minIndex, RatisGroupFiles files) throws IOException {
        var first = Part.decode(transport.send(node, request(minIndex, 0)));
        var snapshot = ByteBuffer.allocate(Math.toIntExact(first.totalBytes()));
        for (var part = first; ; part = Part.decode(transport.send(node, request(minIndex, snapshot.position())))) {
            int length = part.bytes().remaining();
            if (!part.isOfSameSnapshot(first) || length == 0 || length > snapshot.remaining())
                throw new IOException("node " + node + " has replaced its snapshot meanwhile");
            snapshot.put(part.bytes());
            if (!snapshot.hasRemaining()) break;
        }
        if (first.last().getIndex() < minIndex
                || !RatisSnapshotFile.digestOf(snapshot.array()).equals(first.digest()))
            throw new IOException("node " + node + " sent a snapshot that cannot be used");
        files.updateVoters(first.voters().toByteArray());
        RatisSnapshotFile.write(files.snapshotDirectory(), first.last(), snapshot.array());
    }

    private static ByteBuffer request(long minIndex, long position) {
        return ByteBuffer.allocate(1 + 2 * Long.BYTES)
                .put(REQUEST)
                .putLong(minIndex)
                .putLong(position)
                .flip();
    }

    /// Responds to a request, after its first byte. Takes a snapshot if the latest one is too old.
    ///
    /// @throws IOException when this voter does not know that the entries are committed
    static ByteBuffer respond(RaftServer server, RaftGroupId group, RatisGroupFiles files, ByteBuffer request)
            throws IOException {
        long minIndex = request.getLong();
        long position = request.getLong();
        var stateMachine = server.getDivision(group).getStateMachine();
        if (isOlder(stateMachine.getLatestSnapshot(), minIndex)) {
            server.snapshotManagement(SnapshotManagementRequest.newCreate(
                    ClientId.randomId(), server.getId(), group, 1, SNAPSHOT_TIMEOUT_MS, 1));
        }
        var latest = stateMachine.getLatestSnapshot();
        if (latest == null || isOlder(latest, minIndex))
            throw new IOException("this voter has no snapshot up to index " + minIndex);
        return Part.read(latest, position, files.voters()).encode();
    }

    private static boolean isOlder(@Nullable SnapshotInfo snapshot, long minIndex) {
        return snapshot == null || snapshot.getIndex() < minIndex;
    }

    /// A part of a snapshot.
    ///
    /// @param voters the latest committed configuration entry, encoded
    private record Part(TermIndex last, long totalBytes, MD5Hash digest, ByteString voters, ByteBuffer bytes) {

        static Part read(SnapshotInfo snapshot, long position, byte[] voters) throws IOException {
            var file = snapshot.getFiles().getFirst();
            try (var channel = FileChannel.open(file.getPath())) {
                int length = Math.clamp(channel.size() - position, 0, MAX_PART_BYTES);
                var bytes = ByteBuffer.allocate(length);
                while (bytes.hasRemaining() && channel.read(bytes, position + bytes.position()) > 0) {}
                return new Part(
                        snapshot.getTermIndex(),
                        channel.size(),
                        file.getFileDigest(),
                        ByteString.copyFrom(voters),
                        bytes.flip());
            }
        }

        ByteBuffer encode() {
            return ByteBuffer.allocate(HEADER_BYTES + voters.size() + bytes.remaining())
                    .putLong(last.getTerm())
                    .putLong(last.getIndex())
                    .putLong(totalBytes)
                    .put(digest.getDigest())
                    .putInt(voters.size())
                    .put(voters.asReadOnlyByteBuffer())
                    .put(bytes)
                    .flip();
        }

        static Part decode(ByteBuffer response) throws IOException {
            if (response.remaining() < HEADER_BYTES) throw new IOException("the part of a snapshot is incomplete");
            var last = TermIndex.valueOf(response.getLong(), response.getLong());
            long totalBytes = response.getLong();
            byte[] digest = new byte[MD5Hash.MD5_LENGTH];
            response.get(digest);
            byte[] voters = new byte[Math.clamp(response.getInt(), 0, response.remaining())];
            response.get(voters);
            return new Part(
                    last, totalBytes, MD5Hash.newInstance(digest), ByteString.copyFrom(voters), response.slice());
        }

        boolean isOfSameSnapshot(Part other) {
            return last.equals(other.last) && digest.equals(other.digest);
        }
    }
}
