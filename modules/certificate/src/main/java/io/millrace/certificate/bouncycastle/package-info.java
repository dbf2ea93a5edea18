/// The only code that refers to Bouncy Castle. `BouncyCastleLoader` loads it, together with the library, so it can use
/// only public types of other packages. Any thread. Read [BouncyCastleKeys] first.
@NullMarked
package io.millrace.certificate.bouncycastle;

import org.jspecify.annotations.NullMarked;
