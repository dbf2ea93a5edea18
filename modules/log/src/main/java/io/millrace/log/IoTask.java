package io.millrace.log;

import java.io.IOException;

/// A piece of work that accesses files, and may fail with an I/O error.
public interface IoTask {
    void run() throws IOException;
}
