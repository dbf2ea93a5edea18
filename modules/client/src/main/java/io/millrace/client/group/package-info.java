/// Takes part in consumer groups, describes groups, and reads and changes their offsets.
///
/// Calls block the thread of their request. Any thread may use a [GroupMember].
/// Read [CoordinatorRequests] first, then [Membership].
@NullMarked
package io.millrace.client.group;

import org.jspecify.annotations.NullMarked;
