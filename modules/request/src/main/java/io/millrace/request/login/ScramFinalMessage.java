package io.millrace.request.login;

import java.util.Base64;
import java.util.regex.Pattern;
import javax.security.sasl.SaslException;

/// The second message of a client in SCRAM (RFC 5802, section 7). Kafka's parser overflows the stack on a message
/// with many extensions, which anybody can send.
///
/// @param encodedProof in base64
/// @param signed       the message without its proof
record ScramFinalMessage(String nonce, String encodedProof, String signed) {

    private static final Pattern FORM =
            Pattern.compile("(?<signed>c=[^,]+,r=(?<nonce>[^,]+)(?:,.*)?),p=(?<proof>[^,]+)");

    /// @throws SaslException if the message has another form
    static ScramFinalMessage parse(String message) throws SaslException {
        var parts = FORM.matcher(message);
        if (!parts.matches()) throw new SaslException("the second message of SCRAM has an invalid form");
        return new ScramFinalMessage(parts.group("nonce"), parts.group("proof"), parts.group("signed"));
    }

    /// @throws SaslException if it is not base64
    byte[] proof() throws SaslException {
        try {
            return Base64.getDecoder().decode(encodedProof);
        } catch (IllegalArgumentException e) {
            throw new SaslException("the proof is not base64", e);
        }
    }
}
