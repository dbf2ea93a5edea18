/// Prepares the native libraries of the compression codecs. Read [NativeLibraries].
@NullMarked
package io.millrace.wire.library;

import org.jspecify.annotations.NullMarked;
