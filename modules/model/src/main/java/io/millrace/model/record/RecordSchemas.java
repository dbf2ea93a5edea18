package io.millrace.model.record;

/// The schemas that the records of topics with `schema.validation` have to match.
public interface RecordSchemas {

    /// The result of a check.
    sealed interface Finding {

        record Matching() implements Finding {}

        /// @param reason names the field, if that is what does not match
        record Mismatched(String reason) implements Finding {}

        /// The schemas cannot be read now, so nothing is known about the record.
        record Undecided(String reason) implements Finding {}
    }

    /// For a node without schemas.
    RecordSchemas NONE = new RecordSchemas() {
        @Override
        public Finding check(String topic, LogRecord record, boolean decodes) {
            return new Finding.Undecided("this node has no schemas");
        }

        @Override
        public void execute(Runnable work) {
            work.run();
        }
    };

    /// Checks a record. May wait for other nodes.
    ///
    /// @param decodes whether key and value have to match their schemas; else they only have to name them
    Finding check(String topic, LogRecord record, boolean decodes);

    /// Runs work that calls [#check], on a thread that may wait.
    void execute(Runnable work);
}
