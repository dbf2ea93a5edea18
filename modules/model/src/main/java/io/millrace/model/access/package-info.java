/// # model.access: ACLs, and what they allow
///
/// [AccessRules] decides what a client may do, from the ACLs in an [AclSet] and the settings for super users. An
/// [Acl] is one rule, for the resources of a [ResourcePattern].
///
/// - **Responsible for** Kafka's rules of access control.
/// - **Not responsible for** which rights a request needs: that is `broker.access`. Who the client is: that is
///   `request.login`.
/// - **Used by** `metadata`, which stores ACLs; `request` and its handlers; and `cli`, which explains decisions.
/// - **Thread** everything is immutable.
@NullMarked
package io.millrace.model.access;

import org.jspecify.annotations.NullMarked;
