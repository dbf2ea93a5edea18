package io.millrace.wire;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Reads the fields of a request, and rejects it when its objects would take too much heap or parsing takes too
/// long.
///
/// A few bytes can become many objects: a string of two bytes, or a list element of one byte. So the limit applies
/// to the objects, not to the bytes: each value is counted with its share of the object that contains it. The
/// estimate is at least the real size, and rarely more than three times as much.
///
/// A handler makes objects for each element of a list in a request: a promise, a command, a result, and an error
/// text that may quote the names that the element belongs to. These are counted too.
///
/// Some lists are kept in hash tables that take cubic time when keys collide, as equal names do: 5,000 of them
/// would block an event loop for minutes. So parsing a message with many values is aborted when it takes too long,
/// or when too many different strings have the same hash code.
final class HeapLimitedAccessor extends ByteBufferAccessor {

    /// A field with its share of the surrounding object, or a boxed number in a list.
    private static final int VALUE_BYTES = 64;

    /// The overhead of a string or byte array, without its content.
    private static final int ARRAY_BYTES = 64;

    private static final int RECORDS_BYTES = 160;

    /// What a handler makes for an element of a list, without names.
    private static final int RESULT_BYTES = 256;

    /// How often a handler may copy a name for each element that belongs to it.
    private static final int NAME_COPIES = 3;

    /// A tagged field is decoded later, into texts of up to two bytes for each of its bytes, and temporary copies.
    /// Its lists are counted then.
    private static final int TAGGED_FIELD_COPIES = 3;

    /// Hash collisions are counted from this number of values on.
    private static final int VALUES_BEFORE_COLLISION_CHECK = 256;

    /// So many ids are quick to parse even if they are consecutive.
    private static final int IDS_BEFORE_COLLISION_CHECK = 2_000;

    /// The time is checked from this number of values on, and then every VALUES_PER_TIME_CHECK values.
    private static final int VALUES_BEFORE_TIME_CHECK = 1024;

    private static final int VALUES_PER_TIME_CHECK = 64;

    /// A thousand times as long as the largest valid request takes, and as long as 1,000 equal names take.
    private static final long MAX_PARSE_NS = 1_000_000_000;

    /// A table of equal names takes eight times as long each time that it grows, and cannot be interrupted then.
    /// So parsing is also aborted after one such step: if the time between two checks exceeds this, and
    /// MAX_STEP_NS_PER_VALUE for each value so far. A table of different names grows in proportion to its size.
    private static final long MAX_STEP_NS = 60_000_000;

    private static final long MAX_STEP_NS_PER_VALUE = 5_000;

    /// The maximum number of hash collisions. In names that people choose, hash codes are unique or shared by a
    /// few.
    private static final int MAX_HASH_COLLISIONS = 500;

    /// Ids whose hash codes differ only in so many low bits count as collisions.
    private static final int NEIGHBOUR_BITS = 10;

    /// Counts different strings with the same hash code: the last one seen, and how often the next one differed.
    private static final class HashBucket {
        private Object last;
        private int collisions;

        HashBucket(Object last) {
            this.last = last;
        }
    }

    private final long maxHeapBytes;
    private final LongSupplier clockNs;
    private long heapBytes;
    private int valueCount;
    private int idCount;
    private long startNs;
    private long lastCheckNs;

    /// By hash code; created when there are many values.
    private @Nullable Map<Integer, HashBucket> hashBuckets;

    /// True while a single value is read, whose length is known.
    private boolean isInsideValue;

    /// Whether the latest check has found the heap limit too low.
    private boolean isAtLimit;

    /// False for a response: no results are made for it, and its clock may include pauses.
    private boolean isRequest = true;

    /// The latest number that can be the length of a list.
    private int listLength;

    /// The lengths of the longest string before the first list, such as a group, and of the latest string, such
    /// as a topic.
    private int subjectLength;

    private int nameLength;
    private boolean hasLists;

    /// @param maxHeapBytes the maximum heap size of the message
    /// @param clockNs      the CPU time of this thread, so that a pause of the JVM does not count
    HeapLimitedAccessor(ByteBuffer bytes, long maxHeapBytes, LongSupplier clockNs) {
        super(bytes);
        this.maxHeapBytes = maxHeapBytes;
        this.clockNs = clockNs;
    }

    HeapLimitedAccessor forResponse() {
        isRequest = false;
        return this;
    }

    /// An upper bound for the number of elements that can follow. The generated code checks the length of a list
    /// against it before it allocates the list, so that is the moment to count the results.
    @Override
    public int remaining() {
        int unread = super.remaining();
        if (isInsideValue) return unread;
        if (isRequest && listLength > 0 && listLength <= unread) {
            countHeap(listLength * (RESULT_BYTES + (long) NAME_COPIES * Math.max(subjectLength, nameLength)));
            hasLists = true;
        }
        long elements = (maxHeapBytes - heapBytes) / VALUE_BYTES;
        isAtLimit = elements < unread;
        return (int) Math.min(unread, elements);
    }

    /// After parsing has failed: whether it might succeed with more heap.
    boolean isAtLimit() {
        return isAtLimit;
    }

    long heapBytes() {
        return heapBytes;
    }

    private void countHeap(long bytes) {
        heapBytes += bytes;
        isAtLimit = heapBytes > maxHeapBytes;
        if (isAtLimit) {
            throw new RequestTooLargeException("it takes more than %d bytes of memory".formatted(maxHeapBytes));
        }
        valueCount++;
        if (valueCount >= VALUES_BEFORE_TIME_CHECK && valueCount % VALUES_PER_TIME_CHECK == 0) checkTime();
    }

    private void checkTime() {
        long nowNs = clockNs.getAsLong();
        if (valueCount == VALUES_BEFORE_TIME_CHECK) startNs = lastCheckNs = nowNs;
        long stepNs = nowNs - lastCheckNs;
        lastCheckNs = nowNs;
        if (nowNs - startNs > MAX_PARSE_NS || (isRequest && stepNs > MAX_STEP_NS + valueCount * MAX_STEP_NS_PER_VALUE))
            throw new RequestTooLargeException("it takes too long to parse; it may contain many equal names");
    }

    @Override
    public byte readByte() {
        countHeap(VALUE_BYTES);
        return super.readByte();
    }

    @Override
    public short readShort() {
        countHeap(VALUE_BYTES);
        return super.readShort();
    }

    @Override
    public int readInt() {
        countHeap(VALUE_BYTES);
        listLength = super.readInt();
        return listLength;
    }

    @Override
    public long readLong() {
        countHeap(VALUE_BYTES);
        return super.readLong();
    }

    @Override
    public double readDouble() {
        countHeap(VALUE_BYTES);
        return super.readDouble();
    }

    @Override
    public int readUnsignedVarint() {
        countHeap(VALUE_BYTES);
        int value = super.readUnsignedVarint();
        listLength = value - 1;
        return value;
    }

    @Override
    public int readVarint() {
        countHeap(VALUE_BYTES);
        return super.readVarint();
    }

    @Override
    public long readVarlong() {
        countHeap(VALUE_BYTES);
        return super.readVarlong();
    }

    /// A string of n bytes has up to n characters, of two bytes each unless all of them are Latin-1.
    @Override
    public String readString(int length) {
        countHeap(ARRAY_BYTES + 2L * length);
        nameLength = length;
        if (!hasLists) subjectLength = Math.max(subjectLength, length);
        isInsideValue = true;
        var text = super.readString(length);
        isInsideValue = false;
        if (valueCount >= VALUES_BEFORE_COLLISION_CHECK) checkHashCollision(text, text.hashCode());
        return text;
    }

    /// Real ids are random. Made-up ids are often consecutive, and neighbouring hash codes are as slow in Kafka's
    /// tables as equal hash codes.
    @Override
    public Uuid readUuid() {
        var id = super.readUuid();
        if (++idCount > IDS_BEFORE_COLLISION_CHECK) checkHashCollision(id, id.hashCode() >>> NEIGHBOUR_BITS);
        return id;
    }

    private void checkHashCollision(Object name, int hash) {
        if (hashBuckets == null) hashBuckets = new HashMap<>();
        var bucket = hashBuckets.computeIfAbsent(hash, _ -> new HashBucket(name));
        if (bucket.last.equals(name)) return;
        bucket.last = name;
        if (++bucket.collisions <= MAX_HASH_COLLISIONS) return;
        throw new RequestTooLargeException("more than %d names have the same hash code".formatted(MAX_HASH_COLLISIONS));
    }

    @Override
    public byte[] readArray(int length) {
        countHeap(ARRAY_BYTES + length);
        isInsideValue = true;
        var array = super.readArray(length);
        isInsideValue = false;
        return array;
    }

    @Override
    public List<RawTaggedField> readUnknownTaggedField(@Nullable List<RawTaggedField> fields, int tag, int size) {
        if (isRequest && size > 0 && size <= super.remaining()) countHeap((long) TAGGED_FIELD_COPIES * size);
        return super.readUnknownTaggedField(fields, tag, size);
    }

    /// A view; the bytes are not copied.
    @Override
    public ByteBuffer readByteBuffer(int length) {
        countHeap(ARRAY_BYTES);
        isInsideValue = true;
        var view = super.readByteBuffer(length);
        isInsideValue = false;
        return view;
    }

    @Override
    public MemoryRecords readRecords(int length) {
        countHeap(RECORDS_BYTES);
        isInsideValue = true;
        var records = super.readRecords(length);
        isInsideValue = false;
        return records;
    }
}
