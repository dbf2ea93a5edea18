package io.millrace.cli.apply;

/// A part of the file, with the objects that the user wants. Its constructor refuses invalid entries without asking
/// the cluster.
interface Section {

    /// Adds what creates and changes the objects.
    void plan(Changes changes) throws Exception;

    /// Adds what deletes the other objects of their kind. A list that the file does not have deletes nothing.
    void prune(Changes changes) throws Exception;
}
