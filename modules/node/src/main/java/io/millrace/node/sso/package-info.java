/// The console's login with OpenID Connect, by the Nimbus OAuth 2.0 SDK. A node without `http.oidc.issuer` never
/// loads it. The tokens of Kafka clients are checked in `node.token`.
///
/// Runs on the virtual threads of HTTP requests; [SessionTokens] also on event loops. Read [OidcLogin] first.
@NullMarked
package io.millrace.node.sso;

import org.jspecify.annotations.NullMarked;
