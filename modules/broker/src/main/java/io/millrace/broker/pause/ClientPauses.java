package io.millrace.broker.pause;

import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The paused fetches of one client id in one topic or view, on one event loop. One survey at a time covers them
/// all, and only fetches cause surveys.
final class ClientPauses {

    private static final Logger LOG = LoggerFactory.getLogger(ClientPauses.class);
    private static final long SURVEY_INTERVAL_NS = Duration.ofMillis(400).toNanos();

    private final Function<Map<Integer, Long>, Promise<CandidateSurvey.Result>> survey;
    private final Loop loop;
    private final Clock clock;
    private final Map<Integer, ChildReaders> children = new TreeMap<>();

    /// The offsets that were paused since the latest survey began, by child.
    private Map<Integer, Long> paused = new TreeMap<>();

    /// Completes after the next survey; null if none is wanted.
    private @Nullable Promise<Boolean> next;

    private boolean isSurveying;
    private boolean hasWarned;
    private long surveyedNs;

    ClientPauses(Function<Map<Integer, Long>, Promise<CandidateSurvey.Result>> survey, Loop loop, Clock clock) {
        this.survey = survey;
        this.loop = loop;
        this.clock = clock;
    }

    boolean knows(int child, Fetcher fetcher) {
        var readers = children.get(child);
        return readers != null && readers.knows(fetcher);
    }

    /// Only the first fetch of a reader waits for a survey.
    Promise<Boolean> isPaused(int child, long offset, Fetcher fetcher) {
        boolean isNew = !knows(child, fetcher);
        var readers = children.computeIfAbsent(child, ChildReaders::new);
        if (!readers.onFetch(fetcher, clock.monotonicNs())) return Promise.completed(false);
        paused.put(child, offset);
        if (isNew) return requestSurvey().map(_ -> readers.onFetch(fetcher, clock.monotonicNs()));
        if (!isSurveying && clock.monotonicNs() - surveyedNs >= SURVEY_INTERVAL_NS) requestSurvey();
        return Promise.completed(true);
    }

    private Promise<Boolean> requestSurvey() {
        var done = next;
        if (done != null) return done;
        done = new Promise<>();
        next = done;
        loop.execute(this::surveyIfWanted); // after the other partitions of this fetch
        return done;
    }

    private void surveyIfWanted() {
        var done = next;
        if (done == null || isSurveying) return;
        var asked = paused;
        paused = new TreeMap<>();
        next = null;
        isSurveying = true;
        surveyedNs = clock.monotonicNs();
        survey.apply(asked).thenAccept(result -> {
            children.forEach((child, readers) -> {
                if (!asked.containsKey(child)) return;
                readers.onSurvey(result, surveyedNs);
                if (!hasWarned) warnOf(readers.ambiguousGroups());
            });
            isSurveying = false;
            done.complete(true);
            surveyIfWanted();
        });
    }

    private void warnOf(Set<String> groups) {
        hasWarned = !groups.isEmpty();
        if (hasWarned)
            LOG.warn(
                    "groups {} wait at a split, and hold up other readers with their client.id; give each application its own",
                    groups);
    }

    /// See [ChildReaders#expire].
    int expire(long nowNs) {
        return children.values().stream()
                .mapToInt(readers -> readers.expire(nowNs))
                .sum();
    }
}
