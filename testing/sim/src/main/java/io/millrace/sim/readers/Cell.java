package io.millrace.sim.readers;

import io.millrace.checker.readers.ReaderHabit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// A cell of the table: a way to read, crossed with something that happens to the topic.
record Cell(TopicKind kind, ReaderHabit habit, Presence presence, boolean isClassic) {

    /// What the application does during the event of its topic.
    enum Presence {
        RUNNING,
        STOPPED,
        /// Its group begins afterwards.
        NEW
    }

    private static final int PER_SEED = 4;

    /// A prime, so that neighbouring seeds get different habits, and no cell is left out.
    private static final int STRIDE = 617;

    /// All have the same kind. Any 2,700 seeds in a row have the whole table.
    static List<Cell> ofSeed(long seed) {
        var kinds = TopicKind.values();
        var kind = kinds[Math.floorMod(seed, kinds.length)];
        var all = new ArrayList<Cell>();
        for (var habit : ReaderHabit.all())
            for (var presence : Presence.values())
                for (boolean isClassic : List.of(true, false)) all.add(new Cell(kind, habit, presence, isClassic));
        return IntStream.range(0, PER_SEED)
                .mapToObj(i -> all.get(Math.floorMod((seed / kinds.length * PER_SEED + i) * STRIDE, all.size())))
                .toList();
    }

    /// The name of its group.
    @Override
    public String toString() {
        return "%s.%s.%s.%s"
                .formatted(kind, habit, presence, isClassic ? "classic" : "consumer")
                .toLowerCase(Locale.ROOT);
    }
}
