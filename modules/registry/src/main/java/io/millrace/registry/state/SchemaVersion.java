package io.millrace.registry.state;

/// A version of a subject.
///
/// @param subject   with its context, see [SubjectName]
/// @param version   at least 1
/// @param id        the id of the contents, unique in the context
/// @param isDeleted whether it was deleted, but not for good: records can still be decoded with it
public record SchemaVersion(String subject, int version, int id, SchemaContent content, boolean isDeleted) {

    /// About how much memory it takes.
    public long sizeBytes() {
        return MemorySize.of(this);
    }

    SchemaVersion asDeleted() {
        return new SchemaVersion(subject, version, id, content, true);
    }
}
