/// A fuzz target, which needs the classes that this package does not export.
@NullMarked
package io.millrace.rpc;

import org.jspecify.annotations.NullMarked;
