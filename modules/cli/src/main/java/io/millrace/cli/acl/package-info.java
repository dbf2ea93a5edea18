/// The commands `acl allow`, `deny`, `remove`, `list` and `check`: what clients may do.
///
/// [AclArguments] turns a right or a role, such as `consumer`, into ACLs. [AclBindings] converts them for the
/// Admin API. [TenantRights] are those of a user that has a prefix of its own.
@NullMarked
package io.millrace.cli.acl;

import org.jspecify.annotations.NullMarked;
