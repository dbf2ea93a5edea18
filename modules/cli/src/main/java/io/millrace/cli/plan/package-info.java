/// `millrace plan`: how many brokers a workload needs, and what they cost.
@NullMarked
package io.millrace.cli.plan;

import org.jspecify.annotations.NullMarked;
