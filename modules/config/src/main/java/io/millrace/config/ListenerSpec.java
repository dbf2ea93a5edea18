package io.millrace.config;

/// A listener for client connections.
///
/// @param name     in capitals, unique
/// @param protocol the security protocol
/// @param address  the address to bind
public record ListenerSpec(String name, Protocol protocol, HostPort address) {

    /// Kafka's security protocols.
    public enum Protocol {
        PLAINTEXT,
        SSL,
        SASL_PLAINTEXT,
        SASL_SSL;

        public boolean isEncrypted() {
            return this == SSL || this == SASL_SSL;
        }

        /// Whether clients log in with SASL.
        public boolean hasLogin() {
            return this == SASL_PLAINTEXT || this == SASL_SSL;
        }
    }

    @Override
    public String toString() {
        return name + "://" + address;
    }
}
