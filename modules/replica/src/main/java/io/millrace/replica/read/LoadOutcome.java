package io.millrace.replica.read;

/// How the wait for a [ReadResult.Load] has ended.
public sealed interface LoadOutcome {

    LoadOutcome LOADED = new Loaded();
    LoadOutcome LATER = new Later();

    /// Read again now. The result may be another load.
    record Loaded() implements LoadOutcome {}

    /// Read again after a pause: the file threads are busy, or a download takes long. A download goes on.
    record Later() implements LoadOutcome {}

    /// The read has failed.
    record Failed(ReadResult.Refused refusal) implements LoadOutcome {}
}
