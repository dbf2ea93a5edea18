package io.millrace.client;

import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The client could not do what it was asked, for a known reason. If a node does not respond, there is an
/// [UnansweredException] instead.
public final class ClientException extends IOException {

    private static final long serialVersionUID = 1;

    private final transient Failure failure;

    public ClientException(Failure failure) {
        super(failure.detail());
        this.failure = failure;
    }

    /// The cluster has responded with an error; see [Failure.Refused#of].
    public static ClientException refused(Errors code, Optional<String> message, Subject subject) {
        return new ClientException(Failure.Refused.of(code, message, subject));
    }

    /// The same for a subject that ACLs do not name; see [Subject#of].
    public static ClientException refused(Errors code, Optional<String> message, String subject) {
        return refused(code, message, Subject.of(subject));
    }

    /// Throws the error of a response, if it has an error.
    public static void check(short code, @Nullable String message, Subject subject) throws ClientException {
        if (code != Errors.NONE.code()) throw refused(Errors.forCode(code), Optional.ofNullable(message), subject);
    }

    /// The same for a subject that ACLs do not name; see [Subject#of].
    public static void check(short code, @Nullable String message, String subject) throws ClientException {
        check(code, message, Subject.of(subject));
    }

    public Failure failure() {
        return failure;
    }

    /// Whether the cluster has responded with this error.
    public boolean is(Errors code) {
        return failure instanceof Failure.Refused refused && refused.code() == code;
    }

    /// Whether the user lacks a right of any kind.
    public boolean isMissingRight() {
        return failure instanceof Failure.Refused refused && refused.isMissingRight();
    }
}
