/// The commands `millrace topic ...`: create, inspect, change and delete topics through Kafka's admin client.
@NullMarked
package io.millrace.cli.topic;

import org.jspecify.annotations.NullMarked;
