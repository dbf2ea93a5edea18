package io.millrace.metadata.image;

import java.util.Base64;

/// The SCRAM credential that a server stores instead of a password (RFC 5802). `toString` does not reveal it.
///
/// @param salt       in Base64, like the keys
/// @param iterations of the password hash
public record ScramCredential(String salt, String storedKey, String serverKey, int iterations) {

    public static ScramCredential of(byte[] salt, byte[] storedKey, byte[] serverKey, int iterations) {
        var base64 = Base64.getEncoder();
        return new ScramCredential(
                base64.encodeToString(salt),
                base64.encodeToString(storedKey),
                base64.encodeToString(serverKey),
                iterations);
    }

    @Override
    public String toString() {
        return "ScramCredential[hidden]";
    }
}
