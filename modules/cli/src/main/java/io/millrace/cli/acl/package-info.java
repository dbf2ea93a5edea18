/// The commands `acl allow`, `deny`, `remove`, `list` and `check`: what clients may do.
///
/// [AclArguments] turns a right or a role, such as `consumer`, into ACLs.
@NullMarked
package io.millrace.cli.acl;

import org.jspecify.annotations.NullMarked;
