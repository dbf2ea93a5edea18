package io.millrace.request.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.security.sasl.SaslException;

/// The first message of a client in SCRAM (RFC 5802, section 7). Kafka's parser accepts only names in ASCII,
/// although its client sends UTF-8, as the RFC has it.
///
/// @param userName as it is stored; like Kafka's clients, this does not normalize it
/// @param isToken  whether the name is the id of a delegation token
/// @param bare     the message without its header, which both sides sign
record ScramFirstMessage(String userName, String nonce, boolean isToken, String bare) {

    private static final Pattern FORM =
            Pattern.compile("n,(?:a=(?<actor>[^,]+))?,(?<bare>n=(?<name>[^,]+),r=(?<nonce>[!-+\\--~]+)(?<more>,.*)?)");

    /// `=` stands only at the beginning of `=2C` for a comma, and of `=3D` for itself.
    private static final Pattern INVALID_ESCAPE = Pattern.compile("=(?!2C|3D)");

    /// @throws SaslException if the message has another form, or the client wants to act as another user
    static ScramFirstMessage parse(byte[] message) throws SaslException {
        var parts = FORM.matcher(decode(message));
        if (!parts.matches()) throw new SaslException("the first message of SCRAM has an invalid form");
        var name = unescape(parts.group("name"));
        var actor = parts.group("actor");
        if (actor != null && !unescape(actor).equals(name)) throw new SaslException("it would act as another user");
        var extensions = Objects.requireNonNullElse(parts.group("more"), "");
        boolean isToken = (extensions.toLowerCase(Locale.ROOT) + ",").contains(",tokenauth=true,");
        return new ScramFirstMessage(name, parts.group("nonce"), isToken, parts.group("bare"));
    }

    private static String decode(byte[] message) throws SaslException {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(message)).toString();
        } catch (CharacterCodingException e) {
            throw new SaslException("the first message of SCRAM is not UTF-8", e);
        }
    }

    private static String unescape(String name) throws SaslException {
        if (INVALID_ESCAPE.matcher(name).find()) throw new SaslException("the name has a = that is not escaped");
        return name.replace("=2C", ",").replace("=3D", "=");
    }
}
