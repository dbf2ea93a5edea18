/// # metadata.quota: which quota applies to a client
///
/// [io.millrace.metadata.quota.QuotaType] lists Kafka's quotas, [io.millrace.metadata.quota.AppliedQuota] is the
/// one that applies to a client. [io.millrace.metadata.quota.DiskQuota] limits what topics take on disk, and
/// [io.millrace.metadata.quota.DiskUse] is what they take.
///
/// - **Responsible for** the names of quotas, their valid values, and their precedence.
/// - **Not responsible for** what clients use of them.
/// - **Used by** `metadata.controller`, which changes quotas, `quorum`, which measures the use of disks, and
///   `request`, which applies quotas.
/// - **Thread** everything is immutable or a pure function.
@NullMarked
package io.millrace.metadata.quota;

import org.jspecify.annotations.NullMarked;
