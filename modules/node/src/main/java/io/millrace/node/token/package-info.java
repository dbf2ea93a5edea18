/// # node.token: tokens of OAUTHBEARER
///
/// Checks JSON Web Tokens with the public keys of the identity provider that has issued them. [JwtVerifier] is the
/// entry point, and [PublishedKeys] reads the keys. Tokens are checked on event loops, keys are read on other
/// threads. Nimbus JOSE parses tokens and keys and checks signatures; a node without OAUTHBEARER never loads it.
@NullMarked
package io.millrace.node.token;

import org.jspecify.annotations.NullMarked;
