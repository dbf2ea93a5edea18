package io.millrace.broker.admin;

import java.net.InetAddress;
import java.util.Optional;

/// The IP addresses of quotas. An address can be written in several ways, but has one quota.
final class QuotaAddress {

    private QuotaAddress() {}

    /// The address as it is stored; empty if `text` is none. An address with a zone, such as `fe80::1%eth0`, is
    /// refused, because it means something else on each node.
    static Optional<String> normalize(String text) {
        if (text.contains("%")) return Optional.empty();
        try {
            return Optional.of(InetAddress.ofLiteral(text).getHostAddress());
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
