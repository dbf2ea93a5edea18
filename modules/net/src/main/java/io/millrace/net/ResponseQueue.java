package io.millrace.net;

import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.Reservation;
import io.millrace.net.OutboundFrame.Bytes;
import io.millrace.net.OutboundFrame.FileRegion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends the responses of one connection, in the order of the requests.
///
/// A response is pending from the moment its request was handed over until its last byte is written to the socket.
/// `heldBytes` is the memory of responses that are complete and not sent, including those that wait for an earlier
/// one. The connection stops reading when it has too many pending requests or too many held bytes. So a peer that
/// does not read occupies at most [NetLimits#maxResponseBytesPerConnection] plus the responses to its requests in
/// flight.
///
/// What the socket does not take at once is charged to the node's [MemoryAccount]. While others wait for memory, a
/// peer that leaves its responses there loses its connection ([PeerTimeouts]).
///
/// Small buffers and file regions are gathered into one write, which wakes the peer once. Large direct buffers are
/// written without a copy, and large file regions are sent by the kernel unless they have to be encrypted. Each
/// file region is released once: when it is sent, or when the connection has closed.
final class ResponseQueue {

    private static final long MAX_FLUSH_BYTES = 1 << 20;
    private static final int MIN_DIRECT_WRITE_BYTES = 32 << 10;
    private static final int MAX_EMPTY_WRITES = 16;

    /// Up to this size, responses are charged only if they are still there after a flush. So the usual response
    /// costs no access to the account.
    private static final long MAX_UNCHARGED_BYTES = 16 << 10;

    private final SocketConnection connection;
    private final MemoryAccount account;
    private final Reservation memory;
    private final Consumer<OutboundFrame> responseListener = this::onResponse;

    /// A ring buffer of the pending responses, the next one to send at `head`. Its length is a power of two.
    private @Nullable Promise<OutboundFrame>[] pending = ring(8);

    private int head;
    private int size;

    /// The index of the part of the first response that is being sent.
    private int partIndex;

    private long heldBytes;
    private long sentBytes;
    private boolean blocked;
    private boolean closed;
    private int emptyWrites;

    ResponseQueue(SocketConnection connection, MemoryAccount account) {
        this.connection = connection;
        this.account = account;
        this.memory = account.newReservation(MemoryAccount.Purpose.REQUEST);
    }

    /// Adds the response to the next request. [OutboundFrame#NONE] is skipped if the promise has completed: it
    /// neither waits for earlier responses nor counts as pending.
    void add(Promise<OutboundFrame> response) {
        if (response.isDone() && response.value() == OutboundFrame.NONE) return;
        if (!closed) {
            if (size == pending.length) grow();
            pending[(head + size++) & (pending.length - 1)] = response;
        }
        if (response.isDone()) {
            onResponse(response.value());
        } else {
            response.thenAccept(responseListener);
        }
    }

    /// Sends the responses that are ready, as much as the socket accepts, but about 1 MiB at most. Returns the
    /// bytes sent.
    long flush(Transport transport, ByteBuffer staging) throws IOException {
        blocked = false;
        long sent = 0;
        advance(0);
        while (isReady() && sent < MAX_FLUSH_BYTES) {
            int count = sendSome(transport, staging);
            if (count > 0) emptyWrites = 0;
            sent += count;
        }
        sentBytes += sent;
        memory.resize(heldBytes);
        return sent;
    }

    /// Whether there is a response to send that the socket may accept.
    boolean isReady() {
        return !blocked && size > 0 && first().isDone();
    }

    /// Whether the socket accepted less than was ready. Then the next write waits until it is writable.
    boolean isBlocked() {
        return blocked;
    }

    /// The socket is writable again.
    void onWritable() {
        blocked = false;
        emptyWrites++;
    }

    int pendingCount() {
        return size;
    }

    /// Whether the first response is complete, but not sent.
    boolean hasUnsentResponse() {
        return size > 0 && first().isDone();
    }

    long heldBytes() {
        return heldBytes;
    }

    /// All bytes that the socket has accepted.
    long sentBytes() {
        return sentBytes;
    }

    /// Whether the peer has responses to read whose memory others wait for.
    boolean holdsUpOthers() {
        return hasUnsentResponse() && memory.bytes() > MAX_UNCHARGED_BYTES && account.hasWaiters();
    }

    /// Drops all responses: the complete ones at once, the others when their promises complete.
    void close() {
        closed = true;
        for (int i = 0; i < size; i++) {
            var promise = at(i);
            if (promise.isDone()) releaseFileRegions(promise.value(), i == 0 ? partIndex : 0);
        }
        Arrays.fill(pending, null);
        size = 0;
        heldBytes = 0;
        memory.close();
    }

    private void onResponse(OutboundFrame response) {
        assert connection.loop().inEventLoop() || closed : "a response was completed outside of the connection's loop";
        if (closed) {
            releaseFileRegions(response, 0);
            return;
        }
        heldBytes += response.heldBytes();
        if (heldBytes > MAX_UNCHARGED_BYTES) memory.resize(heldBytes);
        if (isReady()) connection.scheduleFlush();
    }

    private int sendSome(Transport transport, ByteBuffer staging) throws IOException {
        var part = first().value().parts().get(partIndex);
        if (part instanceof FileRegion region && isLarge(region) && transport instanceof Transport.Plain plain)
            return send(region, plain);
        if (part instanceof Bytes(ByteBuffer bytes) && isWrittenDirectly(bytes)) {
            int written = transport.write(bytes);
            blocked = bytes.hasRemaining();
            advance(0);
            return written;
        }
        blocked = !transport.flush();
        if (blocked) return 0;
        stage(staging.clear().limit(Math.min(staging.capacity(), transport.maxGatheredBytes())), transport);
        if (staging.position() == 0) throw new IOException("a file region has no bytes: " + part);
        int written = transport.write(staging.flip());
        blocked = staging.hasRemaining();
        advance(written);
        return written;
    }

    private int send(FileRegion region, Transport.Plain transport) throws IOException {
        int sent = transport.send(region);
        if (sent < 0 || (sent == 0 && emptyWrites >= MAX_EMPTY_WRITES)) {
            throw new IOException("a file region has no bytes although the socket is writable: " + region);
        }
        blocked = region.remainingBytes() > 0;
        advance(0);
        return sent;
    }

    /// Copies the bytes that are ready, up to the next part that is not sent through the staging buffer.
    private void stage(ByteBuffer staging, Transport transport) throws IOException {
        int from = partIndex;
        for (int i = 0; i < size; i++) {
            var promise = at(i);
            if (!promise.isDone()) return;
            var parts = promise.value().parts();
            for (int p = from; p < parts.size(); p++) if (!tryStage(parts.get(p), staging, transport)) return;
            from = 0;
        }
    }

    /// Returns whether all of the part was copied.
    private static boolean tryStage(OutboundFrame.Part part, ByteBuffer staging, Transport transport)
            throws IOException {
        return switch (part) {
            case FileRegion region ->
                !(isLarge(region) && transport instanceof Transport.Plain)
                        && region.copyTo(staging) == region.remainingBytes();
            case Bytes(ByteBuffer bytes) -> {
                if (isWrittenDirectly(bytes)) yield false;
                int count = Math.min(bytes.remaining(), staging.remaining());
                staging.put(staging.position(), bytes, bytes.position(), count);
                staging.position(staging.position() + count);
                yield count == bytes.remaining();
            }
        };
    }

    private static boolean isLarge(FileRegion region) {
        return region.remainingBytes() >= MIN_DIRECT_WRITE_BYTES;
    }

    private static boolean isWrittenDirectly(ByteBuffer bytes) {
        return bytes.remaining() >= MIN_DIRECT_WRITE_BYTES && bytes.isDirect();
    }

    /// Skips `bytes` that were sent, and all parts and responses without remaining bytes. Afterwards the first
    /// response is incomplete, or has bytes to send.
    private void advance(int bytes) {
        int unskipped = bytes;
        while (size > 0 && first().isDone()) {
            var response = first().value();
            if (partIndex == response.parts().size()) {
                pop(response);
                continue;
            }
            switch (response.parts().get(partIndex)) {
                case Bytes(ByteBuffer buffer) -> {
                    int count = Math.min(unskipped, buffer.remaining());
                    buffer.position(buffer.position() + count);
                    unskipped -= count;
                    if (buffer.hasRemaining()) return;
                    partIndex++;
                }
                case FileRegion region -> {
                    int count = Math.min(unskipped, region.remainingBytes());
                    region.skip(count);
                    unskipped -= count;
                    if (region.remainingBytes() > 0) return;
                    partIndex++;
                    release(region);
                }
            }
        }
    }

    private void pop(OutboundFrame sent) {
        heldBytes -= sent.heldBytes();
        pending[head] = null;
        head = (head + 1) & (pending.length - 1);
        size--;
        partIndex = 0;
    }

    private Promise<OutboundFrame> first() {
        return at(0);
    }

    @SuppressWarnings("NullAway") // slots within size are never null
    private Promise<OutboundFrame> at(int i) {
        return pending[(head + i) & (pending.length - 1)];
    }

    private void grow() {
        @Nullable Promise<OutboundFrame>[] larger = ring(pending.length * 2);
        for (int i = 0; i < size; i++) larger[i] = at(i);
        pending = larger;
        head = 0;
    }

    private void releaseFileRegions(OutboundFrame response, int from) {
        var parts = response.parts();
        for (int p = from; p < parts.size(); p++) {
            if (parts.get(p) instanceof FileRegion region) release(region);
        }
    }

    private void release(FileRegion region) {
        try {
            region.release();
        } catch (RuntimeException failure) {
            connection.reportFailure(failure);
        }
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // Java has no arrays of generic types
    private static @Nullable Promise<OutboundFrame>[] ring(int length) {
        return new Promise[length];
    }
}
