/// # broker.security: authentication and access control
///
/// The APIs for users, delegation tokens and ACLs. On a broker without logins or without access control, the
/// handlers respond as a Kafka broker without them, so that clients and tools see the reason.
///
/// - **Authentication** [SaslHandlers], [ScramCredentialsHandler], [AlterScramCredentialsHandler].
/// - **Delegation tokens** [DelegationTokenHandlers], [ExpiredTokenDeletion], [OwnerGroups].
/// - **Access control** [AclHandlers], [LastAdministratorCheck], [AccessQuestionHandler], [RedriveCheckHandler].
///   Which rights other requests need is in
///   `broker.access`.
@NullMarked
package io.millrace.broker.security;

import org.jspecify.annotations.NullMarked;
