package io.millrace.model.filter;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/// What one record has under the headers that a filter refers to. Reused for the next record; for one thread.
public final class HeaderValues {

    private static final int ABSENT = -2;
    private static final int NULL = -1;

    /// Short values are copied byte by byte, which is faster than the call that copies many.
    private static final int MAX_LOOP_BYTES = 16;

    private final byte[][] names;

    /// The first bytes of each value.
    private final byte[][] values;

    /// The length of each whole value, or [#ABSENT] or [#NULL].
    private final int[] lengths;

    /// The header that was found last; -1 if the filter does not refer to it.
    private int found = -1;

    private final int maxNameBytes;

    /// Has a bit for each length of a name up to 63 bytes.
    private final long nameLengths;

    HeaderValues(List<byte[]> names, int maxValueBytes) {
        this.names = names.toArray(new byte[0][]);
        this.values = new byte[names.size()][maxValueBytes];
        this.lengths = new int[names.size()];
        long bits = 0;
        int longest = 0;
        for (var name : names) {
            if (name.length < Long.SIZE) bits |= 1L << name.length;
            longest = Math.max(longest, name.length);
        }
        this.nameLengths = bits;
        this.maxNameBytes = longest;
        clear();
    }

    /// Begins with a record that has none of the headers.
    public void clear() {
        Arrays.fill(lengths, ABSENT);
    }

    /// The length of the longest name.
    public int maxNameBytes() {
        return maxNameBytes;
    }

    /// How many bytes of a value are needed at most.
    public int maxValueBytes() {
        return values.length == 0 ? 0 : values[0].length;
    }

    /// Whether a header whose name has this many bytes may be one of them.
    public boolean mayHaveName(int bytes) {
        return bytes < Long.SIZE ? (nameLengths >>> bytes & 1) != 0 : bytes <= maxNameBytes;
    }

    /// Finds the header with this name. If the filter refers to it, its value must follow with [#setValue].
    ///
    /// @param bytes contains the name, from `position` on
    /// @return whether the filter refers to it
    public boolean find(ByteBuffer bytes, int position, int nameBytes) {
        found = names.length - 1;
        while (found >= 0 && !(names[found].length == nameBytes && isAt(names[found], bytes, position))) found--;
        return found >= 0;
    }

    private static boolean isAt(byte[] name, ByteBuffer bytes, int position) {
        for (int i = 0; i < name.length; i++) if (bytes.get(position + i) != name[i]) return false;
        return true;
    }

    /// Sets the value of the header that was found, if the filter refers to it. A later value replaces an earlier
    /// one.
    ///
    /// @param bytes      contains the first bytes of the value from `position` on, at least [#maxValueBytes] if it
    ///                   has as many
    /// @param valueBytes the length of the whole value; negative if it is null
    public void setValue(ByteBuffer bytes, int position, int valueBytes) {
        if (found < 0) return;
        lengths[found] = Math.max(NULL, valueBytes);
        byte[] value = values[found];
        int length = Math.min(valueBytes, value.length);
        if (length > MAX_LOOP_BYTES) bytes.get(position, value, 0, length);
        else for (int i = 0; i < length; i++) value[i] = bytes.get(position + i);
    }

    boolean exists(int header) {
        return lengths[header] != ABSENT;
    }

    /// The length of a value; negative if the record does not have the header, or its value is null.
    int length(int header) {
        return lengths[header];
    }

    /// The first bytes of a value.
    byte[] bytes(int header) {
        return values[header];
    }
}
