package io.millrace.faults.soak;

import java.util.TreeMap;
import java.util.stream.Collectors;

/// The periods of a cluster whose days are shortened.
///
/// @param dayMs the real length of a day
record ShortDays(long dayMs) {

    static final int MONTH = 30;

    /// Clients, elections and restarts are no faster than usual. What has to outlast them is at least this long.
    private static final long MIN_GRACE_MS = 60_000;

    long ms(int days) {
        return days * dayMs;
    }

    long graceMs(int days) {
        return Math.max(MIN_GRACE_MS, ms(days));
    }

    /// The settings of a node. What takes minutes by default takes half a day or a day here: in proportion, it would
    /// take milliseconds. The store is checked and the metadata is backed up once a day.
    String settings() {
        var settings = new TreeMap<String, Long>();
        settings.put("delegation.token.expiry.check.interval.ms", ms(1));
        settings.put("delegation.token.expiry.time.ms", ms(1));
        settings.put("delegation.token.max.lifetime.ms", ms(7));
        settings.put("log.cleaner.backoff.ms", dayMs / 2);
        settings.put("log.cleaner.delete.retention.ms", graceMs(1));
        settings.put("log.retention.check.interval.ms", dayMs / 2);
        settings.put("log.retention.ms", ms(MONTH));
        settings.put("log.roll.ms", ms(1));
        settings.put("log.scrub.interval.ms", ms(7));
        settings.put("log.segment.delete.delay.ms", dayMs / 2);
        settings.put("object.store.backup.retention.ms", ms(24));
        settings.put("object.store.delete.delay.ms", ms(1));
        settings.put("object.store.max.loss.ms", ms(10));
        settings.put("offsets.retention.check.interval.ms", ms(1));
        settings.put("offsets.retention.minutes", Math.ceilDiv(ms(MONTH), 60_000));
        settings.put("producer.id.expiration.ms", graceMs(1));
        settings.put("transactional.id.expiration.ms", graceMs(7));
        return settings.entrySet().stream().map(setting -> setting + "\n").collect(Collectors.joining());
    }
}
