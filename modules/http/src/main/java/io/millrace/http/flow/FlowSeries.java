package io.millrace.http.flow;

import java.nio.FloatBuffer;
import java.util.Arrays;

/// The last samples of one [FlowKey], in a ring whose capacity can change. A value that is not known is NaN. Its
/// owner guards it.
final class FlowSeries {

    /// The values of a sample. All but the backlog are per second. Topics and groups both begin with [#IN].
    static final int WIDTH = 3;

    static final int IN = 0;
    static final int BYTES_IN = 1;
    static final int BYTES_OUT = 2;
    static final int OUT = 1;
    static final int BACKLOG = 2;

    /// The values of a group while another node coordinates it, or while it has no offsets in the topic.
    static final float ABSENT = -1;

    /// An age that no request reaches.
    private static final int NEVER = FlowHistory.SAMPLES;

    private final float blank;
    private float[] values;
    private int newest;

    /// The age of the newest sample that has left the ring and was not blank. The samples between the ring and
    /// that sample were blank, so an idle topic needs no large ring.
    private int lostAge = NEVER;

    /// The age of the newest sample that is not blank.
    private int presentAge = NEVER;

    /// The age of the newest sample with traffic.
    private int activeAge = NEVER;

    FlowSeries(int capacity, float blank) {
        this.blank = blank;
        values = new float[capacity * WIDTH];
        Arrays.fill(values, blank);
    }

    void add(float first, float second, float third) {
        forgetFrom(capacity() - 1);
        // the third value of a topic is a rate too, but the backlog of a group may stay the same for days
        boolean hasTraffic = first > 0 || second > 0 || (blank == ABSENT ? changesBacklog(third) : third > 0);
        newest = (newest + 1) % capacity();
        values[newest * WIDTH] = first;
        values[newest * WIDTH + 1] = second;
        values[newest * WIDTH + 2] = third;
        lostAge = Math.min(NEVER, lostAge + 1);
        presentAge = isBlank(0) ? Math.min(NEVER, presentAge + 1) : 0;
        activeAge = hasTraffic ? 0 : Math.min(NEVER, activeAge + 1);
    }

    private boolean changesBacklog(float backlog) {
        float last = get(0, BACKLOG);
        return last >= 0 && backlog >= 0 && backlog != last;
    }

    void addBlank() {
        add(blank, blank, blank);
    }

    /// The last `length` samples, the newest first.
    FloatBuffer last(int length) {
        var last = new float[length * WIDTH];
        for (int i = 0; i < last.length; i++) last[i] = get(i / WIDTH, i % WIDTH);
        return FloatBuffer.wrap(last);
    }

    void resize(int capacity) {
        forgetFrom(capacity);
        var resized = new float[capacity * WIDTH];
        for (int age = 0; age < capacity; age++)
            for (int i = 0; i < WIDTH; i++) resized[(capacity - 1 - age) * WIDTH + i] = get(age, i);
        values = resized;
        newest = capacity - 1;
    }

    private float get(int age, int index) {
        if (age >= capacity()) return age < lostAge ? blank : Float.NaN;
        return values[Math.floorMod(newest - age, capacity()) * WIDTH + index];
    }

    private void forgetFrom(int firstAge) {
        for (int age = firstAge; age < Math.min(capacity(), lostAge); age++) if (!isBlank(age)) lostAge = age;
    }

    private boolean isBlank(int age) {
        return get(age, 0) == blank && get(age, 1) == blank && get(age, 2) == blank;
    }

    int capacity() {
        return values.length / WIDTH;
    }

    /// Whether some of the last `length` samples did not fit into the ring.
    boolean hasLostSamples(int length) {
        return lostAge < length;
    }

    int presentAge() {
        return presentAge;
    }

    int activeAge() {
        return activeAge;
    }
}
