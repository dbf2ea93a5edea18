/// Tests of what a link copies besides records.
@NullMarked
package io.millrace.link.sync;

import org.jspecify.annotations.NullMarked;
