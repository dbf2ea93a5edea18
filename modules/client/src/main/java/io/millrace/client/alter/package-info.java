/// Plans the change of a topic's settings, partitions and replicas, from the steps in `topic` and `config`. Before a
/// growth it reads the topic, to find out whether it has keys. Begin with [TopicChange].
///
/// Commands and routes use it. Calls block.
@NullMarked
package io.millrace.client.alter;

import org.jspecify.annotations.NullMarked;
