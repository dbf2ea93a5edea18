package io.millrace.tiering.format;

import io.millrace.metadata.image.ObjectRef;
import java.util.List;

/// Consecutive objects of a [Manifest].
public sealed interface Page {

    Totals totals();

    /// The list is in the manifest itself.
    record Inline(List<RemoteObject> objects, Totals totals) implements Page {

        /// @param objects not empty
        public static Inline of(List<RemoteObject> objects) {
            return new Inline(List.copyOf(objects), Totals.of(objects));
        }
    }

    /// The list is an object of its own.
    record Stored(ObjectRef ref, Totals totals) implements Page {}
}
