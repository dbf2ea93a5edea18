package io.millrace.node.tls;

import io.millrace.certificate.CertificateAuthority;
import io.millrace.metadata.history.Forks;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/// When the [OwnCertificate] of a node is valid.
///
/// If the clock disagrees with a certificate, nothing tells which of them is wrong. So the next certificate is
/// valid in both cases.
record ValidityPeriod(Instant start, Instant end) {

    private static final Duration VALIDITY = Duration.ofDays(365);
    private static final Duration MIN_REMAINING = Duration.ofDays(120);

    /// Apple's clients refuse a longer period.
    private static final Duration MAX_LENGTH = Duration.ofDays(825);

    static ValidityPeriod of(X509Certificate certificate) {
        return new ValidityPeriod(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /// The period of a first certificate.
    static ValidityPeriod from(Instant now) {
        return new ValidityPeriod(now.minus(CertificateAuthority.CLOCK_DIFFERENCE), now.plus(VALIDITY));
    }

    /// This period, or that of a new certificate if this period does not suit the clock.
    ///
    /// @param isClockTrusted whether a wrong clock would have been corrected by now
    ValidityPeriod next(Instant now, boolean isClockTrusted) {
        if (now.toEpochMilli() < Forks.ORIGIN_MS) return this;
        var fresh = from(now);
        if (now.isBefore(start)) return new ValidityPeriod(fresh.start, end);
        // only the last year is kept, so that renewals do not add up
        if (!end.isAfter(now.plus(MIN_REMAINING)))
            return new ValidityPeriod(from(end.minus(VALIDITY)).start, fresh.end);
        return isClockTrusted && end.isAfter(start.plus(MAX_LENGTH)) ? fresh : this;
    }
}
