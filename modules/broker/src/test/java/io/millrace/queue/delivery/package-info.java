/// Tests of share groups' fetches and acknowledgements, with an [InMemoryShareStates].
@NullMarked
package io.millrace.queue.delivery;

import org.jspecify.annotations.NullMarked;
