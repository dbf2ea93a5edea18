package io.millrace.model;

import java.nio.ByteBuffer;
import java.util.List;

/// The point at which a partition has handed some of its keys to new partitions, when its topic grew in key order.
///
/// Invariant: once the split has an offset, the parent has no acknowledged record with such a key from there on.
/// A record that arrives later opens the split again, unless it is final.
///
/// @param parent      its children are the partitions in `[from, to)` that equal it modulo `from`
/// @param from        the number of partitions before the growth
/// @param to          the number afterwards, a multiple of `from`
/// @param offset      readers have to get this far in the parent before they begin a child; [#NO_OFFSET] while
///                    open
/// @param version     increases with every change
/// @param lateBatches how often a batch has opened it again
/// @param timeMs      when the topic grew, on the controller's wall clock
public record Split(int parent, int from, int to, State state, long offset, int version, int lateBatches, long timeMs) {

    public static final long NO_OFFSET = -1;

    /// The size of an encoded split.
    public static final int BYTES = 5 * Integer.BYTES + 1 + 2 * Long.BYTES;

    /// Encoded by position in [#STATES].
    public enum State {
        /// Producers may still send moved keys to the parent.
        OPEN,
        /// They have stopped, and the leader checks every key.
        SEALED,
        /// All producers have had the time to notice the growth.
        FINAL
    }

    private static final List<State> STATES = List.of(State.OPEN, State.SEALED, State.FINAL);

    public Split {
        if (parent < 0 || parent >= from || to <= from || to % from != 0)
            throw new IllegalArgumentException("partition %d has no split from %d to %d".formatted(parent, from, to));
        if ((state == State.OPEN) != (offset < 0))
            throw new IllegalArgumentException("a split that is %s has offset %d".formatted(state, offset));
    }

    /// The split of a topic that has just grown.
    public static Split open(int parent, int from, int to, long timeMs) {
        return new Split(parent, from, to, State.OPEN, NO_OFFSET, 0, 0, timeMs);
    }

    public boolean isOpen() {
        return state == State.OPEN;
    }

    public boolean isFinal() {
        return state == State.FINAL;
    }

    /// Whether a reader that is at this offset of the parent may begin the children.
    public boolean isPassedAt(long position) {
        return !isOpen() && position >= offset;
    }

    /// The next version.
    public Split with(State nextState, long nextOffset) {
        return new Split(parent, from, to, nextState, nextOffset, version + 1, lateBatches, timeMs);
    }

    /// The next version, after a batch with moved keys has reached the parent too late.
    public Split reopened() {
        return new Split(parent, from, to, State.OPEN, NO_OFFSET, version + 1, lateBatches + 1, timeMs);
    }

    /// For a cluster that goes on with a copy of this split, and may have missed that it was opened again. Its
    /// leader seals it anew.
    public Split unsealed() {
        return state == State.SEALED ? with(State.OPEN, NO_OFFSET) : this;
    }

    /// The encoding in the metadata and for clients, which never changes.
    public ByteBuffer toBytes() {
        return ByteBuffer.allocate(BYTES)
                .putInt(parent)
                .putInt(from)
                .putInt(to)
                .put((byte) STATES.indexOf(state))
                .putLong(offset)
                .putInt(version)
                .putInt(lateBatches)
                .putLong(timeMs)
                .flip();
    }

    /// Consumes the next split of `in`.
    ///
    /// @throws IllegalArgumentException if the bytes are invalid
    public static Split read(ByteBuffer in) {
        if (in.remaining() < BYTES) throw new IllegalArgumentException("a split is cut short");
        return new Split(
                in.getInt(),
                in.getInt(),
                in.getInt(),
                state(in.get()),
                in.getLong(),
                in.getInt(),
                in.getInt(),
                in.getLong());
    }

    private static State state(byte code) {
        if (code < 0 || code >= STATES.size()) throw new IllegalArgumentException("a split has state " + code);
        return STATES.get(code);
    }
}
