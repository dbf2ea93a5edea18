package io.millrace.link.bridge.message;

import io.millrace.model.link.BridgeHeaders;
import io.millrace.model.record.TimeToLive;
import java.util.Locale;

/// The properties of a message in AMQP 0-9-1, apart from its headers, in their order on the wire.
public enum AmqpProperty {
    CONTENT_TYPE,
    CONTENT_ENCODING,
    DELIVERY_MODE,
    PRIORITY,
    CORRELATION_ID,
    REPLY_TO,
    /// In milliseconds.
    EXPIRATION,
    MESSAGE_ID,
    /// In seconds since 1970, unsigned.
    TIMESTAMP,
    TYPE,
    USER_ID,
    APP_ID;

    private final String prefixedName =
            BridgeHeaders.PROPERTY_PREFIX + name().toLowerCase(Locale.ROOT).replace('_', '-');

    /// The header of a record that has this property. Priority and expiration have the names that queues obey.
    public String header() {
        if (this == PRIORITY) return BridgeHeaders.PRIORITY;
        return this == EXPIRATION ? TimeToLive.EXPIRE_AFTER : prefixedName;
    }
}
