/// Tests of the plans that balance a cluster.
@NullMarked
package io.millrace.metadata.balance;

import org.jspecify.annotations.NullMarked;
