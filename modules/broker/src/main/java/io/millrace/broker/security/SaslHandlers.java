package io.millrace.broker.security;

import io.millrace.model.Promise;
import io.millrace.request.RequestContext;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;

/// SaslHandshake (versions 0 and 1) and SaslAuthenticate (versions 0 to 2) on a listener without SASL: refused, so
/// that a client that is configured for SASL fails at once.
public final class SaslHandlers {

    private SaslHandlers() {}

    /// The response has no mechanisms, which clients report.
    public static Promise<SaslHandshakeResponseData> handshake(
            RequestContext context, SaslHandshakeRequestData request) {
        return Promise.completed(new SaslHandshakeResponseData()
                .setErrorCode(context.countError(Errors.ILLEGAL_SASL_STATE).code()));
    }

    public static Promise<SaslAuthenticateResponseData> authenticate(
            RequestContext context, SaslAuthenticateRequestData request) {
        return Promise.completed(new SaslAuthenticateResponseData()
                .setErrorCode(context.countError(Errors.ILLEGAL_SASL_STATE).code())
                .setErrorMessage("This listener does not use SASL"));
    }
}
