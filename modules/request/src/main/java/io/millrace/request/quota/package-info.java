/// # request.quota: what clients use of their quotas
///
/// [io.millrace.request.quota.QuotaUsage] counts it for this node, [io.millrace.request.quota.RequestQuotas] for one
/// request. Which quota applies to a client is decided in `metadata.quota`.
@NullMarked
package io.millrace.request.quota;

import org.jspecify.annotations.NullMarked;
