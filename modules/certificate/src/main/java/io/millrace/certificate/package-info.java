/// # certificate: X.509 certificates for TLS
///
/// The JDK reads certificates, but has no public API that writes them. This module does.
///
/// - **Responsible for** certificate authorities, the certificates that they issue, the PEM format, and files
///   that only their owner can read ([SecretFile]).
/// - **Not responsible for** TLS connections.
/// - **Used by** `net`, `node` and `cli`, and by tests that need certificates.
/// - **Thread** any; all types are thread-safe.
///
/// Read [CertificateAuthority] first, then [CertifiedKey]. `Der` writes the encoding of certificates, and
/// `DerivedKey` computes the key of an authority from a secret. [PemSettings] and `PemReader` read the keys that
/// people bring. `BouncyCastleLoader` loads that library for the [KeyOperations] that the JDK lacks.
@NullMarked
package io.millrace.certificate;

import org.jspecify.annotations.NullMarked;
