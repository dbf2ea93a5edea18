import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Produced;

/// Counts words with Kafka Streams, exactly once: `WordCount.java BOOTSTRAP FROM TO STATE-DIRECTORY`, until it is
/// killed. Further arguments are settings, as `NAME=VALUE`.
///
/// The record cache is off, so every update of a count is written: 1, 2, 3 for a word that occurs three times.
/// Prints `counted <word> <count>` before the commit, and `restarting <exception class>` when it replaces a stream
/// thread.
public final class WordCount {

    private WordCount() {}

    public static void main(String[] args) {
        var settings = new Properties();
        settings.put("application.id", "word-count");
        settings.put("bootstrap.servers", args[0]);
        settings.put("state.dir", args[3]);
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("statestore.cache.max.bytes", 0);
        settings.put("group.instance.id", "counter"); // a restarted process replaces the killed one at once
        settings.put("auto.offset.reset", "earliest");
        for (var setting : List.of(args).subList(4, args.length))
            settings.put(setting.split("=", 2)[0], setting.split("=", 2)[1]);

        var builder = new StreamsBuilder();
        builder.stream(args[1], Consumed.with(Serdes.ByteArray(), Serdes.String()))
                .flatMapValues(line -> List.of(line.split("\\W+")))
                .groupBy((_, word) -> word, Grouped.with(Serdes.String(), Serdes.String()))
                .count()
                .toStream()
                .peek((word, count) -> System.out.println("counted " + word + " " + count))
                .to(args[2], Produced.with(Serdes.String(), Serdes.Long()));

        var streams = new KafkaStreams(builder.build(), settings);
        streams.setUncaughtExceptionHandler(error -> {
            System.out.println("restarting " + error.getClass().getSimpleName());
            error.printStackTrace();
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }
}
