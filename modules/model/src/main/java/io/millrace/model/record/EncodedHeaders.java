package io.millrace.model.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.record.LogRecord.Header;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The headers of a record that has many, as a view of their bytes. An empty header has two bytes, but its objects
/// take fifty times as much, so they are created only for the moment. Immutable.
public final class EncodedHeaders extends AbstractList<Header> {

    /// Up to this number, headers are parsed into objects.
    private static final int MAX_PARSED = 64;

    /// The position of every so many headers is noted.
    private static final int INDEX_INTERVAL = 32;

    private static final int MIN_HEADER_BYTES = 2;

    private final ByteBuffer bytes;
    private final int count;
    private final int[] positions;
    private final long nameBytes;

    /// A bit for each length of a name, modulo 64. It spares most searches for a header that is not there.
    private final long nameLengths;

    /// The headers that follow those in `bytes`.
    private final List<Header> appended;

    private EncodedHeaders(
            ByteBuffer bytes, int count, int[] positions, long nameBytes, long nameLengths, List<Header> appended) {
        this.bytes = bytes;
        this.count = count;
        this.positions = positions;
        this.nameBytes = nameBytes;
        this.nameLengths = nameLengths;
        this.appended = appended;
    }

    /// Reads the headers with which a record ends, over the same bytes.
    ///
    /// @throws IllegalArgumentException          if the bytes are not exactly `count` headers
    /// @throws java.nio.BufferUnderflowException if they end within a length
    public static List<Header> read(ByteBuffer in, int count) {
        if (count < 0 || count > in.remaining() / MIN_HEADER_BYTES)
            throw new IllegalArgumentException("a record claims " + count + " headers");
        var headers = count == 0 ? List.<Header>of() : count <= MAX_PARSED ? parse(in, count) : index(in, count);
        if (in.hasRemaining()) throw new IllegalArgumentException("a record has bytes after its headers");
        return headers;
    }

    private static List<Header> parse(ByteBuffer in, int count) {
        var headers = new Header[count];
        for (int i = 0; i < count; i++) headers[i] = readHeader(in);
        return List.of(headers);
    }

    private static List<Header> index(ByteBuffer in, int count) {
        var bytes = in.slice();
        int start = in.position();
        var positions = new int[Math.ceilDiv(count, INDEX_INTERVAL)];
        long nameBytes = 0;
        long nameLengths = 0;
        for (int i = 0; i < count; i++) {
            if (i % INDEX_INTERVAL == 0) positions[i / INDEX_INTERVAL] = in.position() - start;
            int length = skipHeader(in);
            nameBytes += length;
            nameLengths |= 1L << length;
        }
        return new EncodedHeaders(bytes, count, positions, nameBytes, nameLengths, List.of());
    }

    /// Encodes the headers of a stream, which is asked for twice.
    static List<Header> encode(Supplier<Stream<Header>> headers) {
        var sizes = headers.get().mapToInt(BatchBuilder::sizeOfHeader).summaryStatistics();
        var out = ByteBuffer.allocate(Math.toIntExact(sizes.getSum()));
        headers.get().forEach(header -> BatchBuilder.writeHeader(out, header));
        return read(out.flip(), (int) sizes.getCount());
    }

    /// Reads a key or value after its length, over the same bytes.
    public static @Nullable ByteBuffer readField(ByteBuffer in) {
        int length = skipField(in);
        return length < 0 ? null : in.slice(in.position() - length, length);
    }

    /// Returns the length; negative for null.
    private static int skipField(ByteBuffer in) {
        long length = Varint.read(in);
        if (length < 0) return -1;
        if (length > in.remaining()) throw new IllegalArgumentException("a field claims " + length + " bytes");
        in.position(in.position() + (int) length);
        return (int) length;
    }

    /// Returns the length of the name.
    private static int skipName(ByteBuffer in) {
        int length = skipField(in);
        if (length < 0) throw new IllegalArgumentException("a header has no name");
        return length;
    }

    /// Returns the length of the name.
    private static int skipHeader(ByteBuffer in) {
        int length = skipName(in);
        skipField(in);
        return length;
    }

    private static Header readHeader(ByteBuffer in) {
        int length = skipName(in);
        if (length == 0) return new Header("", readField(in));
        var name = new byte[length];
        in.get(in.position() - length, name);
        return new Header(new String(name, UTF_8), readField(in));
    }

    /// The first headers of a list as far as they are encoded already; [#unencoded] has the others.
    public static ByteBuffer encoded(List<Header> headers) {
        return headers instanceof EncodedHeaders view ? view.bytes.duplicate() : ByteBuffer.allocate(0);
    }

    public static List<Header> unencoded(List<Header> headers) {
        return headers instanceof EncodedHeaders view ? view.appended : headers;
    }

    /// These headers and then others, over the same bytes.
    EncodedHeaders plus(List<Header> more) {
        var all = Stream.concat(appended.stream(), more.stream()).toList();
        return new EncodedHeaders(bytes, count, positions, nameBytes, nameLengths, all);
    }

    /// @param copiedAppended a copy of the [#unencoded] headers
    EncodedHeaders copy(List<Header> copiedAppended) {
        var copied =
                ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
        return new EncodedHeaders(copied, count, positions, nameBytes, nameLengths, copiedAppended);
    }

    /// The share of the [#encoded] headers in [LogRecord#sizeBytes], where names count three times.
    long sizeBytes() {
        return bytes.remaining() + 2 * nameBytes;
    }

    @Override
    public int size() {
        return count + appended.size();
    }

    @Override
    public Header get(int index) {
        if (Objects.checkIndex(index, size()) >= count) return appended.get(index - count);
        var in = bytes.duplicate().position(positions[index / INDEX_INTERVAL]);
        for (int i = index % INDEX_INTERVAL; i > 0; i--) skipHeader(in);
        return readHeader(in);
    }

    @Override
    public Iterator<Header> iterator() {
        var in = bytes.duplicate();
        var rest = appended.iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return in.hasRemaining() || rest.hasNext();
            }

            @Override
            public Header next() {
                return in.hasRemaining() ? readHeader(in) : rest.next();
            }
        };
    }

    @Override
    public Spliterator<Header> spliterator() {
        return Spliterators.spliterator(this, Spliterator.ORDERED);
    }

    /// The last header with this name; null for none. Much quicker than a search from the end.
    @Nullable
    Header findLast(String name) {
        for (var header : appended.reversed()) if (header.key().equals(name)) return header;
        var wanted = UTF_8.encode(name);
        if ((nameLengths & (1L << wanted.remaining())) == 0) return null;
        var in = bytes.duplicate();
        int found = -1;
        while (in.hasRemaining()) {
            int start = in.position();
            int length = skipName(in);
            if (length == wanted.remaining() && wanted.equals(in.slice(in.position() - length, length))) found = start;
            skipField(in);
        }
        return found < 0 ? null : readHeader(in.position(found));
    }
}
