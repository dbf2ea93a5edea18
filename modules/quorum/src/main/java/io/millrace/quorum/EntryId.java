package io.millrace.quorum;

/// Identifies an entry of the metadata log uniquely, even before it has an index.
///
/// @param term     the Raft term in which it was proposed; a term has one leader
/// @param sequence counts the proposals of that leader in that term, from 1
record EntryId(long term, long sequence) {

    /// Precedes the first entry.
    static final EntryId NONE = new EntryId(0, 0);
}
