/// The login of clients with SASL.
@NullMarked
package io.millrace.request.login;

import org.jspecify.annotations.NullMarked;
