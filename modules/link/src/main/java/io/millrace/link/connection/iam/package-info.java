/// Signs logins at Amazon MSK for `link.connection`, with the AWS SDK. Not for event loops.
/// Start with [IamSigner].
@NullMarked
package io.millrace.link.connection.iam;

import org.jspecify.annotations.NullMarked;
