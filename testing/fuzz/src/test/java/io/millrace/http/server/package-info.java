/// A fuzz target, which needs the classes that this package does not export.
@NullMarked
package io.millrace.http.server;

import org.jspecify.annotations.NullMarked;
