package io.millrace.request.login;

/// The messages of one login, of one mechanism.
interface SaslExchange {

    /// Takes the next message of the client.
    LoginStep respond(byte[] message);
}
