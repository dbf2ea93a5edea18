package io.millrace.request;

import org.jspecify.annotations.Nullable;

/// Keeps error messages that quote a client's text within what a response can carry.
public final class ErrorMessages {

    /// At three bytes for each character, this still fits.
    private static final int MAX_LENGTH = 10_000;

    private static final int KEPT_LENGTH = 300;

    private ErrorMessages() {}

    /// A message that is too long loses its middle.
    public static @Nullable String shorten(@Nullable String message) {
        if (message == null || message.length() <= MAX_LENGTH) return message;
        return message.substring(0, KEPT_LENGTH) + "..." + message.substring(message.length() - KEPT_LENGTH);
    }
}
