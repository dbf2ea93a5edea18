package io.millrace.request.login;

import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/// The SASL mechanisms with which clients can log in.
public final class SaslMechanisms {

    private SaslMechanisms() {}

    /// @throws IllegalArgumentException if this is not the name of a SCRAM mechanism
    public static ScramMechanism scram(String name) {
        var mechanism = ScramMechanism.forMechanismName(name);
        if (mechanism == null) throw new IllegalArgumentException(name + " is not a SCRAM mechanism");
        return mechanism;
    }
}
