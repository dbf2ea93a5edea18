/// # broker.quota: what clients use of their quotas
///
/// [io.millrace.broker.quota.QuotaUsage] counts it for this node, [io.millrace.broker.quota.RequestQuotas] for one
/// request. Which quota applies to a client is decided in `metadata.quota`.
@NullMarked
package io.millrace.broker.quota;

import org.jspecify.annotations.NullMarked;
