/// Tests of `tiering.garbage`.
@NullMarked
package io.millrace.tiering.garbage;

import org.jspecify.annotations.NullMarked;
