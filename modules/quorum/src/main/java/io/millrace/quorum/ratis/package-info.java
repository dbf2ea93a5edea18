/// The metadata log on Apache Ratis; no other package depends on that library.
@NullMarked
package io.millrace.quorum.ratis;

import org.jspecify.annotations.NullMarked;
