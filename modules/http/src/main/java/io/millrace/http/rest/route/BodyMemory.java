package io.millrace.http.rest.route;

import io.millrace.client.Failure;
import io.millrace.client.read.WorkMemory;
import io.millrace.client.read.WorkMemory.Result;
import io.millrace.model.metrics.MemoryAccount;

/// What one request has taken from the node's [MemoryAccount] for its body, for the objects that are made of it,
/// and for its response. One thread at a time uses it.
public final class BodyMemory implements AutoCloseable {

    /// A text of a body is parsed as characters, and copied into requests, errors and the response.
    private static final int COPIES_OF_TEXT = 8;

    /// A value of a body becomes objects, an entry of a request, and an entry of the response.
    private static final int VALUE_BYTES = 400;

    /// Beyond this size, memory is reserved in steps of this size.
    private static final int STEP_BYTES = 64 << 10;

    private static final int MAX_ORDINARY_BYTES = 1 << 20;

    private final MemoryAccount account;
    private final WorkMemory memory;
    private long usedBytes;
    private long reservedBytes;
    private Result lastResult = Result.RESERVED;

    public BodyMemory(MemoryAccount account) {
        this.account = account;
        this.memory = new WorkMemory(account);
    }

    /// For a request that does not come from the HTTP port.
    public static BodyMemory unlimited() {
        return new BodyMemory(MemoryAccount.UNLIMITED);
    }

    /// Takes `bytes` more, before they are allocated.
    ///
    /// @throws Problem with status 503 if other requests have the memory, and 413 if the node does not have it
    public void add(long bytes) throws Problem {
        if (!tryAdd(bytes)) throw refusal();
    }

    /// The same, but if it returns false, [#refusal] says why.
    public boolean tryAdd(long bytes) {
        if (!reserveBeside(bytes)) return false;
        usedBytes += bytes;
        return true;
    }

    /// Takes the memory for all values of a JSON document, and for what a route makes of them. The route
    /// passes them on in a request to this node, which needs as much again.
    public void addValuesOf(byte[] json) throws Problem {
        long bytes = (long) COPIES_OF_TEXT * json.length + VALUE_BYTES * countValues(json);
        if (bytes > STEP_BYTES && bytes > account.maxReservationBytes() / 2) throw tooLarge();
        add(bytes);
    }

    private static long countValues(byte[] json) {
        long values = 0;
        boolean isInText = false;
        boolean isEscaped = false;
        for (byte next : json) {
            if (next == '"' && !isEscaped) isInText = !isInText;
            else if (!isInText && (next == ',' || next == '[' || next == '{')) values++;
            isEscaped = isInText && !isEscaped && next == '\\';
        }
        return values;
    }

    /// Reserves `bytes` for objects that are garbage before the next call. If it returns false, [#refusal] says
    /// why.
    public boolean reserveBeside(long bytes) {
        long totalBytes = usedBytes + bytes;
        if (totalBytes <= reservedBytes) return true;
        if (totalBytes > STEP_BYTES) totalBytes += STEP_BYTES;
        lastResult = memory.reserve(totalBytes);
        if (lastResult == Result.RESERVED) reservedBytes = totalBytes;
        return lastResult == Result.RESERVED;
    }

    /// Whether the request has much memory, and little is left for others.
    boolean holdsUpOthers() {
        return reservedBytes > MAX_ORDINARY_BYTES
                && (account.hasWaiters() || account.availableBytes() < account.maxReservationBytes() / 2);
    }

    /// Why the request has not got its memory.
    public Problem refusal() {
        return lastResult == Result.TOO_LARGE ? tooLarge() : Problem.of(new Failure.NoMemory());
    }

    private static Problem tooLarge() {
        return Problem.of(
                413,
                "too large",
                "the request needs more memory than this node has for a request",
                "send less at once, or give the node a larger heap");
    }

    /// Holds exactly `bytes` from now on, for objects that exist already.
    public void keep(long bytes) {
        usedBytes = bytes;
        reservedBytes = bytes;
        memory.resize(bytes);
    }

    /// Releases `bytes` of those that were added.
    public void release(long bytes) {
        keep(usedBytes - bytes);
    }

    /// Keeps only the memory for a response that exists already. False if other requests have that memory: clients
    /// that do not read could otherwise fill the heap with responses.
    public boolean tryKeep(long responseBytes) {
        if (memory.tryReserve(responseBytes) != Result.RESERVED) return false;
        keep(responseBytes);
        return true;
    }

    @Override
    public void close() {
        keep(0);
    }
}
