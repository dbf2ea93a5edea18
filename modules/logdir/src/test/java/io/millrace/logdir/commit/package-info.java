/// # logdir.commit: tests
@NullMarked
package io.millrace.logdir.commit;

import org.jspecify.annotations.NullMarked;
