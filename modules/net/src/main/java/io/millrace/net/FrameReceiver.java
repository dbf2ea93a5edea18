package io.millrace.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Splits the received bytes of one connection into frames.
///
/// # Where bytes wait
///
/// A read goes into the loop's shared chunk, and complete frames are handed over in place. An incomplete frame at
/// the end is moved, so that it does not keep the whole chunk in memory:
///
/// - less than 16 KiB: copied to the heap; the next read continues after a copy of it in the shared chunk;
/// - more: moved to a chunk of its own, of at most 64 KiB + twice the received bytes or the size of the previous
///   frame, into which the rest is received; it grows in such steps. An announced size alone allocates nothing.
///
/// After a large frame the next one is expected to be large too. Only little of it is read before it has its own
/// chunk, so that hardly anything is copied.
///
/// Complete frames that may not be handed over yet, because of a limit or of earlier requests, stay in place. If
/// they stay for long, the periodic check moves them to a chunk of their own too.
///
/// # Memory limit for all requests
///
/// The memory of each [Traffic] is divided: three quarters for chunks of single frames, one quarter for full
/// shared chunks and for the heap. When a part is used up, connections that need it are not read until memory is
/// released, and are then retried in the order in which they failed. Only those of [UnknownClients] are closed.
/// While the part for large frames is nearly used up, reads are small, so that small requests continue and large
/// ones wait before more of them is read.
///
/// One large frame at a time may exceed the limit, so that always at least one can be completed. The total can be
/// exceeded by that frame, by one shared chunk (512 KiB) per loop, and by 16 KiB for each connection that was read
/// just before the limit was reached.
final class FrameReceiver {

    /// Returned by [#receive] when there is no memory to read into.
    static final int NO_MEMORY = -2;

    private static final int SIZE_FIELD_BYTES = 4;
    private static final int MAX_SAVED_BYTES = 16 << 10;
    private static final int MAX_READ_BYTES = 1 << 20;
    private static final byte[] EMPTY = {};

    private final SocketConnection connection;
    private final ChunkPool pool;
    private int maxFrameBytes;

    /// Received bytes that were not handed over: in `saved`, or in `chunk` from `first` to `end`, never in both.
    private byte[] saved = EMPTY;

    private @Nullable Chunk chunk;
    private int first;
    private int end;

    /// Whether the chunk contains nothing but the start of one frame, at 0, and the rest can be received into it.
    private boolean isOwnChunk;

    /// Whether the chunk contains complete frames that could not be handed over yet.
    private boolean hasCompleteFrames;

    /// The buffers of a scattering read, reused.
    private final ByteBuffer[] pair = new ByteBuffer[2];
    private boolean isHandingOver;
    private long receivedBytes;
    private long frameCount;
    private int lastFrameBytes;

    FrameReceiver(SocketConnection connection, ChunkPool pool, int maxFrameBytes) {
        this.connection = connection;
        this.pool = pool;
        this.maxFrameBytes = maxFrameBytes;
    }

    /// Reads once and hands over the complete frames. Returns the bytes read, 0 if none were available, -1 at the
    /// end of the stream, or [#NO_MEMORY].
    int receive(Transport transport) throws IOException {
        assert !hasCompleteFrames : "read although complete frames are waiting";
        var target = chunk;
        if (target == null) {
            if (!pool.isLowOnMemory() || !isSavedLarge()) return receiveShared(transport);
            target = moveSavedToOwnChunk();
        } else if (!isOwnChunk || end == target.capacity()) {
            target = moveToOwnChunk(target, first, end);
        }
        return target == null ? NO_MEMORY : receiveOwn(transport, target);
    }

    void setMaxFrameBytes(int maxBytes) {
        maxFrameBytes = maxBytes;
    }

    /// Hands over complete frames that had to wait.
    void resume() {
        if (chunk != null && hasCompleteFrames) storeRest(chunk, handOverFrames(chunk, first, end), end, true);
    }

    /// Moves waiting frames to a chunk of their own, so that they do not retain a chunk shared with other
    /// connections.
    void moveWaitingFrames() {
        if (chunk == null || !hasCompleteFrames) return;
        int capacity = ChunkPool.chunkSizeFor(end - first, end - first);
        if (capacity < chunk.capacity() && moveTo(pool.frameChunk(capacity, null), chunk, first, end) != null)
            isOwnChunk = false;
    }

    /// Releases all memory; if a frame is being handed over, as soon as its handler returns.
    void close() {
        if (isHandingOver) return;
        if (chunk != null) chunk.release();
        chunk = null;
        hasCompleteFrames = false;
        save(EMPTY);
    }

    /// Whether complete frames are waiting to be handed over.
    boolean hasCompleteFrames() {
        return hasCompleteFrames;
    }

    /// Whether nothing but the size of the next frame is received.
    boolean hasOnlySizeField() {
        return saved.length == SIZE_FIELD_BYTES;
    }

    /// Whether a frame is received in part.
    boolean hasPartialFrame() {
        return saved.length > 0 || (chunk != null && !hasCompleteFrames);
    }

    long receivedBytes() {
        return receivedBytes;
    }

    /// The number of frames handed over.
    long frameCount() {
        return frameCount;
    }

    private int receiveShared(Transport transport) throws IOException {
        int savedBytes = saved.length;
        var target = pool.sharedChunk(savedBytes + ChunkPool.MIN_READ_BYTES);
        if (target == null) return NO_MEMORY;
        int position = pool.position();
        var bytes = target.bytes().clear();
        bytes.put(position, saved, 0, savedBytes);
        bytes.limit(sharedLimit(position, bytes.capacity()));
        int read = transport.read(bytes.position(position + savedBytes));
        bytes.clear();
        if (read <= 0) return read;

        receivedBytes += read;
        save(EMPTY);
        processShared(target, position, position + savedBytes + read);
        return read;
    }

    /// Receives the rest of a large frame into its own chunk and, with the same scattering read, the bytes after
    /// it into the shared chunk: few large reads cost less than many small ones.
    private int receiveOwn(Transport transport, Chunk target) throws IOException {
        var bytes = target.bytes().clear();
        int frameEnd = SIZE_FIELD_BYTES + bytes.getInt(0);
        int readEnd = Math.min(Math.min(frameEnd, target.capacity()) - end, MAX_READ_BYTES) + end;
        bytes.limit(readEnd).position(end);
        // waiting bytes are in one chunk, so nothing is read behind a frame that may have to wait
        boolean readsNext = readEnd == frameEnd
                && !limitsReads()
                && !connection.isPaused()
                && connection.order().mayStart(bytes, SIZE_FIELD_BYTES, end - SIZE_FIELD_BYTES);
        var shared = readsNext ? pool.sharedChunk(ChunkPool.MIN_READ_BYTES) : null;
        int sharedPosition = pool.position();
        int read = shared == null
                ? transport.read(bytes)
                : transport.read(pair(
                        bytes,
                        shared.bytes()
                                .clear()
                                .limit(readLimit(sharedPosition, shared.capacity()))
                                .position(sharedPosition)));
        bytes.clear();
        if (shared != null) shared.bytes().clear();
        if (read <= 0) return read;

        receivedBytes += read;
        int sharedBytes = Math.max(0, end + read - readEnd);
        end += read - sharedBytes;
        storeRest(target, handOverFrames(target, 0, end), end, true);
        if (shared != null && sharedBytes > 0 && !connection.isClosing())
            processShared(shared, sharedPosition, sharedPosition + sharedBytes);
        return read;
    }

    /// The limit for a read into the shared chunk that starts with the saved bytes, at `position`.
    private int sharedLimit(int position, int capacity) {
        if (connection.isPaused()) return (int) Math.min(capacity, position + currentFrameBytes());
        return limitsReads() ? position + saved.length + MAX_SAVED_BYTES : readLimit(position, capacity);
    }

    /// The size of the frame whose start is saved, with the size field. Of that alone, if it is not complete.
    private long currentFrameBytes() {
        return saved.length < SIZE_FIELD_BYTES ? SIZE_FIELD_BYTES : (long) SIZE_FIELD_BYTES + sizeOf(saved);
    }

    /// The limit for a read that starts at `position`. Large frames often have the size of the previous one, and a
    /// read that ends with a frame leaves no bytes to be moved.
    private int readLimit(int position, int capacity) {
        int free = capacity - position;
        return lastFrameBytes < MAX_SAVED_BYTES || lastFrameBytes > free ? capacity : capacity - free % lastFrameBytes;
    }

    /// Whether to read only little of the next frame before it has its own chunk: if memory is short, or if the
    /// frame is likely to be large, since all bytes read before have to be copied.
    private boolean limitsReads() {
        return pool.isLowOnMemory() || lastFrameBytes > ChunkPool.MIN_READ_BYTES;
    }

    private ByteBuffer[] pair(ByteBuffer first, ByteBuffer second) {
        pair[0] = first;
        pair[1] = second;
        return pair;
    }

    /// Processes bytes that were received into the shared chunk.
    private void processShared(Chunk source, int from, int to) {
        pool.advanceTo(to);
        int rest = handOverFrames(source, from, to);
        storeRest(source, rest, to, false);
        if (chunk != source) pool.advanceTo(rest);
    }

    /// Hands over the complete frames between `from` and `to`, as far as the connection's limits allow. Returns
    /// the position after the last of them.
    private int handOverFrames(Chunk source, int from, int to) {
        var bytes = source.bytes();
        int position = from;
        isHandingOver = true;
        try {
            while (to - position >= SIZE_FIELD_BYTES && connection.mayHandleFrame()) {
                int size = bytes.getInt(position);
                var otherProtocol = frameCount == 0 ? ForeignProtocol.withoutTls(size) : null;
                if (otherProtocol != null) {
                    connection.refuse(otherProtocol);
                    break;
                }
                if (size < 0 || size > maxFrameBytes) {
                    connection.closeAfterResponses(
                            CloseReason.FRAME_SIZE,
                            "a frame of " + size + " bytes exceeds the limit of " + maxFrameBytes);
                    break;
                }
                if (to - position - SIZE_FIELD_BYTES < size) break;
                if (!connection.order().mayStart(bytes, position + SIZE_FIELD_BYTES, size)) break;
                frameCount++;
                lastFrameBytes = SIZE_FIELD_BYTES + size;
                connection.handleFrame(new ReceivedFrame(source, position + SIZE_FIELD_BYTES, size));
                position += SIZE_FIELD_BYTES + size;
            }
        } finally {
            isHandingOver = false;
        }
        return position;
    }

    /// Stores the bytes between `from` and `to` until more is received, or until complete frames may be handed
    /// over.
    ///
    /// @param held whether this connection has a reference to `source` already
    private void storeRest(Chunk source, int from, int to, boolean held) {
        int bytes = to - from;
        hasCompleteFrames = false;
        if (bytes == 0 || connection.isClosing()) {
            releaseChunk(held);
        } else if (isCompleteFrame(source, from, to)) {
            keepIn(source, from, to, held);
            hasCompleteFrames = true;
        } else if (held && isOwnChunk && from == 0) {
            end = to;
        } else if (bytes < (pool.isLowOnMemory() ? 2 * MAX_SAVED_BYTES : MAX_SAVED_BYTES)) {
            var copy = new byte[bytes];
            source.bytes().get(from, copy);
            releaseChunk(held);
            save(copy);
        } else {
            keepIn(source, from, to, held);
            moveToOwnChunk(source, from, to);
        }
    }

    private void keepIn(Chunk source, int from, int to, boolean held) {
        if (!held) source.retain();
        chunk = source;
        first = from;
        end = to;
        isOwnChunk = false;
    }

    private void releaseChunk(boolean held) {
        if (held && chunk != null) chunk.release();
        chunk = null;
        isOwnChunk = false;
    }

    /// Moves the start of a frame to a chunk of a suitable size. Returns null, and changes nothing, if there is no
    /// memory for it.
    private @Nullable Chunk moveToOwnChunk(Chunk source, int from, int to) {
        int total = SIZE_FIELD_BYTES + source.bytes().getInt(from);
        int capacity = ChunkPool.chunkSizeFor(Math.max(to - from, lastFrameBytes), total);
        return moveTo(pool.frameChunk(capacity, source), source, from, to);
    }

    private @Nullable Chunk moveTo(@Nullable Chunk target, Chunk source, int from, int to) {
        if (target == null) return null;
        target.bytes().clear().put(0, source.bytes(), from, to - from);
        source.release();
        chunk = target;
        first = 0;
        end = to - from;
        isOwnChunk = true;
        return target;
    }

    private @Nullable Chunk moveSavedToOwnChunk() {
        var target = pool.frameChunk(ChunkPool.chunkSizeFor(saved.length, SIZE_FIELD_BYTES + sizeOf(saved)), null);
        if (target == null) return null;
        target.bytes().clear().put(0, saved);
        chunk = target;
        first = 0;
        end = saved.length;
        isOwnChunk = true;
        save(EMPTY);
        return target;
    }

    private void save(byte[] bytes) {
        pool.chargeHeapBytes(bytes.length - saved.length);
        saved = bytes;
    }

    private boolean isSavedLarge() {
        return saved.length >= SIZE_FIELD_BYTES && sizeOf(saved) > MAX_SAVED_BYTES;
    }

    private static boolean isCompleteFrame(Chunk source, int from, int to) {
        int bytes = to - from;
        return bytes >= SIZE_FIELD_BYTES
                && bytes - SIZE_FIELD_BYTES >= source.bytes().getInt(from);
    }

    private static int sizeOf(byte[] frameStart) {
        return ByteBuffer.wrap(frameStart).getInt();
    }
}
