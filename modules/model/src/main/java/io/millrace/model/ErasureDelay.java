package io.millrace.model;

/// How long deleted records may stay among other records, if those have to be copied to remove them.
///
/// The wait grows with the bytes to copy, so that continuous deletions cost little, and a small log is erased soon.
/// A record goes through three such waits at most, which keeps the bound of a day in docs/operate/erasing.md.
public final class ErasureDelay {

    private static final long MINUTE_MS = 60_000;
    private static final long MAX_MS = 6 * 60 * MINUTE_MS;
    private static final long BYTES_PER_MINUTE = 1 << 20;

    private ErasureDelay() {}

    /// The wait in milliseconds before this many bytes are read or copied.
    public static long forBytes(long bytes) {
        return Math.min(MAX_MS, bytes / BYTES_PER_MINUTE * MINUTE_MS);
    }
}
