package io.millrace.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.checker.Event;
import io.millrace.checker.RecordId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryFileTest {

    @TempDir
    Path directory;

    @Test
    void everyEventIsReadAsItWasWritten() throws IOException {
        var events = List.of(
                new Event.ProducerStarted(1, 7, true),
                new Event.Sent(2, 3, RecordId.of(7, 9)),
                new Event.Acked(3, 3, RecordId.of(7, 9), -1),
                new Event.Refused(4, 3, RecordId.of(7, 9)),
                new Event.PositionSet(5, 3, -1),
                new Event.Read(6, 3, RecordId.FOREIGN, 11),
                new Event.Committing(7, 3, 12),
                new Event.Committed(8, 3, 12),
                new Event.OutOfRange(9, 3, 12),
                new Event.Watermark(10, 3, 12),
                new Event.MayBeDeleted(11, 3, 5, 12),
                new Event.Kept(12, 3, RecordId.of(7, 9), 12),
                new Event.EndReached(13, 3, 13));
        assertEquals(Event.class.getPermittedSubclasses().length, events.size(), "one of each kind");
        assertEquals(events, read(write("all", events)));
    }

    @Test
    void historiesAreMergedInTheOrderOfTime() throws IOException {
        var one = write("one", List.of(new Event.PositionSet(1, 0, 0), new Event.PositionSet(4, 0, 0)));
        var other = write("other", List.of(new Event.PositionSet(2, 1, 0), new Event.PositionSet(3, 1, 0)));
        assertEquals(
                List.of(1L, 2L, 3L, 4L),
                read(one, other).stream().map(Event::atNs).toList());
    }

    @Test
    void anIncompleteLastEventIsIgnored() throws IOException {
        var file = write("cut", List.of(new Event.PositionSet(1, 0, 0), new Event.PositionSet(2, 0, 0)));
        var bytes = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
        assertEquals(List.of(new Event.PositionSet(1, 0, 0)), read(file));
    }

    private Path write(String name, List<? extends Event> events) throws IOException {
        var file = directory.resolve(name);
        try (var history = new HistoryFile(file)) {
            for (var event : events) history.add(_ -> event);
        }
        return file;
    }

    private static List<Event> read(Path... files) throws IOException {
        var events = new ArrayList<Event>();
        HistoryFile.replay(List.of(files), (_, event) -> events.add(event));
        return events;
    }
}
