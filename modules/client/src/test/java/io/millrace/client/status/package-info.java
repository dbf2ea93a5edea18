/// Tests of the summary of a cluster.
@NullMarked
package io.millrace.client.status;

import org.jspecify.annotations.NullMarked;
