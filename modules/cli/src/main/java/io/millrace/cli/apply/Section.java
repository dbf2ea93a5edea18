package io.millrace.cli.apply;

/// A part of the file, with the objects that the user wants. Its constructor refuses invalid entries without asking
/// the cluster.
interface Section {

    /// Adds what creates and changes the objects.
    void plan(Changes changes) throws Exception;

    /// Adds what deletes the other objects of their kind. [Claims] decides which of them belong to the files.
    void prune(Changes changes) throws Exception;
}
