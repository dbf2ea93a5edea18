package io.millrace.broker.pause;

import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The paused fetches of one client id in one topic or view, on one event loop. One survey at a time covers them
/// all, and only fetches cause surveys.
final class ClientPauses {

    private static final long SURVEY_INTERVAL_NS = Duration.ofMillis(400).toNanos();

    /// Asks the coordinators; see `ChildFetches`.
    @FunctionalInterface
    interface Survey {
        Promise<CandidateSurvey.Result> run(Map<Integer, Long> offsets, Set<Integer> contested);
    }

    private final Survey survey;
    private final Loop loop;
    private final Clock clock;
    private final Map<Integer, ChildReaders> children = new TreeMap<>();

    /// The offsets that were paused since the latest survey began, by child.
    private Map<Integer, Long> paused = new TreeMap<>();

    /// Completes after the next survey; null if none is wanted.
    private @Nullable Promise<Boolean> next;

    private boolean isSurveying;
    private long surveyedNs;

    ClientPauses(Survey survey, Loop loop, Clock clock) {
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
        var contested = new TreeSet<Integer>();
        children.forEach((child, readers) -> {
            if (readers.isContested(surveyedNs)) contested.add(child);
        });
        survey.run(asked, contested).thenAccept(result -> {
            children.forEach((child, readers) -> {
                if (asked.containsKey(child)) readers.onSurvey(result, surveyedNs);
            });
            isSurveying = false;
            done.complete(true);
            surveyIfWanted();
        });
    }

    /// See [ChildReaders#expire].
    int expire(long nowNs) {
        return children.values().stream()
                .mapToInt(readers -> readers.expire(nowNs))
                .sum();
    }
}
