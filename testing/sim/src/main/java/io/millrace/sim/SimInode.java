package io.millrace.sim;

/// What a directory entry refers to: a file or a directory.
sealed interface SimInode permits SimFileContent, SimDirectory {}
