package io.millrace.acceptance;

import io.millrace.checker.readers.ReaderHabit;
import java.util.List;
import java.util.Map;

/// Runs real consumers with a [ReaderHabit] each: one process for Java and Spring Kafka, one for librdkafka.
///
/// A line of `name=value` pairs starts a reader there, and a line with its id stops it. A reader prints its id and
/// `positions COUNT` when it knows where to begin in so many partitions, `read VALUE`, `failed REASON` or
/// `stopped`. The programs have only the habits that [ReaderHabitsScenario] gives to their clients.
final class HabitReaders implements AutoCloseable {

    enum Client {
        JAVA_CLASSIC,
        JAVA_CONSUMER,
        SPRING,
        LIBRDKAFKA
    }

    record Application(Client client, ReaderHabit habit) {

        /// An application has one group for each topic.
        String groupFor(String topic) {
            return topic + "." + client + "." + habit;
        }
    }

    /// One run of an application.
    record Reader(String id, Application application, String topic, ChildProcess program) {

        /// Sorted, with repetitions.
        List<Integer> values() {
            return program.lines(id + " read").stream()
                    .map(Integer::valueOf)
                    .sorted()
                    .toList();
        }

        List<String> failures() {
            return program.lines(id + " failed");
        }

        boolean hasPositions(int partitions) {
            return program.lines().contains(id + " positions " + partitions);
        }

        boolean hasStopped() {
            return program.lines().contains(id + " stopped");
        }

        void stop() {
            program.writeLine(id);
        }

        @Override
        public String toString() {
            return "%s %s on %s".formatted(application.client(), application.habit(), topic);
        }
    }

    private final ChildProcess java =
            SourceProgram.of("spring/HabitReader.java", "spring-kafka").start(List.of(), Map.of());
    private final ChildProcess python = ClientPrograms.librdkafka("habit_reader.py", List.of());
    private int started;

    Reader start(Application application, BrokerProcess broker, String topic) {
        var client = application.client();
        var habit = application.habit();
        var reader = new Reader("reader-" + started++, application, topic, client == Client.LIBRDKAFKA ? python : java);
        var line = String.join(
                " ",
                "id=" + reader.id(),
                "client=" + client,
                "bootstrap=" + broker.bootstrap(),
                "topic=" + topic,
                "group=" + application.groupFor(topic),
                "client_id=" + (habit.sharesClientId() ? client : reader.id()),
                "reset=" + habit.reset(),
                "commit=" + habit.commit(),
                "start=" + habit.start(),
                "stop=" + habit.stop());
        reader.program().writeLine(line);
        return reader;
    }

    @Override
    public void close() {
        java.close();
        python.close();
    }
}
