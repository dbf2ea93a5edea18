package io.millrace.net;

/// The receive memory of one kind of [Traffic], which all loops share; see [FrameReceiver]. Any thread.
///
/// @param small for full shared chunks, and for bytes saved on the heap
/// @param large for chunks of single frames
/// @param idle  for the unused memory that the pools keep; beyond it, memory is freed
record ReceiveBudget(ByteBudget small, ByteBudget large, ByteBudget idle) {

    static ReceiveBudget of(long maxBytes) {
        return new ReceiveBudget(
                new ByteBudget(maxBytes / 4), new ByteBudget(maxBytes - maxBytes / 4), new ByteBudget(maxBytes));
    }

    /// A pool for `loop` that is charged to this budget.
    ///
    /// @param onMemoryFreed called, on any thread, when a request for memory that failed may succeed
    ChunkPool createPool(Loop loop, Runnable onMemoryFreed) {
        small.addReleaseListener(onMemoryFreed);
        large.addReleaseListener(onMemoryFreed);
        return new ChunkPool(loop, this, onMemoryFreed);
    }

    long reservedBytes() {
        return small.reservedBytes() + large.reservedBytes();
    }
}
