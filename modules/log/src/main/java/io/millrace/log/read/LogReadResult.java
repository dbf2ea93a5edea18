package io.millrace.log.read;

/// The result of reading from a log without blocking.
public sealed interface LogReadResult {

    /// Bytes that are in the page cache: they can be sent without waiting for the disk.
    ///
    /// @param slice the caller has to release it
    record Bytes(LogSlice slice) implements LogReadResult {}

    /// There are no readable records at that offset, or not enough bytes were requested.
    record Nothing() implements LogReadResult {}

    /// The position of the batch has to be looked up, or its bytes have to be loaded into the page cache. Run
    /// the lookup on a file thread ([ColdLookup#run]), pass it back to the log (`LogReader.onLookupDone`), and
    /// read again.
    ///
    /// @param lookup the caller has to pass it to `LogReader.onLookupDone`, or release it
    record Cold(ColdLookup lookup) implements LogReadResult {}
}
