/// Administers [Users], [Acls] and [Quotas]. [TenantRights] are the ACLs of a user with a prefix. Calls block.
@NullMarked
package io.millrace.client.security;

import org.jspecify.annotations.NullMarked;
