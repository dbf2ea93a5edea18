package io.millrace.model.storage;

import java.util.Locale;

/// An object that is not as the metadata says.
///
/// @param key    relative to the location of the store
/// @param detail for people: what is affected, and what becomes of it
public record StorageFinding(Kind kind, String key, long sizeBytes, String detail) {

    /// What is wrong.
    public enum Kind {
        /// The metadata names it, but the store does not have it.
        MISSING,
        /// It is too short, or has a wrong checksum.
        CORRUPT,
        /// The store has it, but the metadata does not name it. It costs money, and does no other harm.
        ORPHANED;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// Whether records cannot be read because of it.
    public boolean isDamage() {
        return kind != Kind.ORPHANED;
    }
}
