/// Runs group and transaction coordinators on the partitions of their internal topics. Read [CoordinatorRuntime]
/// first.
@NullMarked
package io.millrace.request.coordinator;

import org.jspecify.annotations.NullMarked;
