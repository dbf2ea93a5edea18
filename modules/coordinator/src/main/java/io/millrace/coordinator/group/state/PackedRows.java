package io.millrace.coordinator.group.state;

import java.util.Arrays;

/// A list of rows of numbers, in which each column takes only as many bytes as its largest value has needed. A column
/// of zeros takes none.
final class PackedRows {

    private static final int WIDTH_BITS = 4;
    private static final int MAX_COLUMNS = Long.SIZE / WIDTH_BITS;
    private static final int GROWTH_DIVISOR = 8;
    private static final int EMPTY_BYTES = 48;

    private byte[] bytes = {};

    /// The width of each column in bytes, [#WIDTH_BITS] bits each.
    private long widths;

    private int rowBytes;
    private int size;

    int size() {
        return size;
    }

    long get(int row, int column) {
        int width = width(widths, column);
        if (width == 0) return 0;
        int position = row * rowBytes + start(widths, column);
        long value = bytes[position]; // with its sign
        for (int i = 1; i < width; i++) value = (value << Byte.SIZE) | Byte.toUnsignedLong(bytes[position + i]);
        return value;
    }

    void set(int row, int column, long value) {
        if (widthOf(value) > width(widths, column)) widen(column, widthOf(value));
        write(bytes, widths, row * rowBytes, column, value);
    }

    /// Inserts a row, all of whose columns the caller has to set.
    void insert(int row) {
        if ((size + 1) * rowBytes > bytes.length)
            bytes = Arrays.copyOf(bytes, (size + 1 + size / GROWTH_DIVISOR) * rowBytes);
        System.arraycopy(bytes, row * rowBytes, bytes, (row + 1) * rowBytes, (size - row) * rowBytes);
        size++;
    }

    void remove(int row) {
        size--;
        System.arraycopy(bytes, (row + 1) * rowBytes, bytes, row * rowBytes, (size - row) * rowBytes);
        if (size * rowBytes < bytes.length / 2) bytes = Arrays.copyOf(bytes, size * rowBytes);
    }

    /// Like [Arrays#binarySearch(long[], long)], in a column that is sorted.
    int search(int column, long value) {
        int first = 0;
        int end = size;
        while (first < end) {
            int middle = (first + end) >>> 1;
            long found = get(middle, column);
            if (found == value) return middle;
            if (found < value) first = middle + 1;
            else end = middle;
        }
        return -first - 1;
    }

    int heapBytes() {
        return EMPTY_BYTES + bytes.length;
    }

    private void widen(int column, int width) {
        int added = width - width(widths, column);
        long newWidths = widths + ((long) added << (column * WIDTH_BITS));
        var wider = new byte[size * (rowBytes + added)];
        for (int row = 0; row < size; row++)
            for (int each = 0; each < MAX_COLUMNS; each++)
                write(wider, newWidths, row * (rowBytes + added), each, get(row, each));
        bytes = wider;
        widths = newWidths;
        rowBytes += added;
    }

    private static void write(byte[] bytes, long widths, int rowPosition, int column, long value) {
        int width = width(widths, column);
        if (width == 0) return;
        int last = rowPosition + start(widths, column) + width - 1;
        for (int i = 0; i < width; i++) bytes[last - i] = (byte) (value >> (i * Byte.SIZE));
    }

    private static int widthOf(long value) {
        if (value == 0) return 0;
        int bitsWithoutSign = Long.SIZE - Long.numberOfLeadingZeros(value < 0 ? ~value : value);
        return bitsWithoutSign / Byte.SIZE + 1;
    }

    private static int width(long widths, int column) {
        return (int) (widths >>> (column * WIDTH_BITS)) & ((1 << WIDTH_BITS) - 1);
    }

    private static int start(long widths, int column) {
        int start = 0;
        for (int before = 0; before < column; before++) start += width(widths, before);
        return start;
    }
}
