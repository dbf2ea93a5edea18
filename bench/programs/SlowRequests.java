import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/// Attributes the time of the slowest hundredth of the requests to what the nodes were doing meanwhile.
///
/// Arguments: the file of `rawload latency --trace`, and a flight recording of each node
/// (docs/operate/latency.md). The times are the client's, because a node does not see a request wait in its
/// socket.
public final class SlowRequests {
    private static final int SAMPLES_PER_REQUEST = 20;

    private record Span(long startNs, long endNs) {
        long durationNs() {
            return endNs - startNs;
        }

        boolean contains(long timeNs) {
            return startNs <= timeNs && timeNs < endNs;
        }
    }

    /// If several overlap, the first counts.
    private enum Kind {
        COLLECTION,
        LOOP_WRITE,
        ITERATION,
        COMMIT,
        BACKGROUND,
        COMPILATION,
        OTHER
    }

    private record Activity(Span span, Kind kind, String name) {}

    public static void main(String[] args) throws IOException {
        var requests = Files.readAllLines(Path.of(args[0])).stream()
                .map(line -> line.split(" ", 2))
                .map(times -> new Span(Long.parseLong(times[0]), Long.parseLong(times[1])))
                .sorted(Comparator.comparingLong(Span::durationNs).reversed())
                .toList();
        var slowest = requests.subList(0, Math.ceilDiv(requests.size(), 100));
        var activities = new ArrayList<Activity>();
        for (var recording : List.of(args).subList(1, args.length))
            for (var event : RecordingFile.readAllEvents(Path.of(recording))) activities.add(activityOf(event));
        activities.removeIf(activity -> activity.kind() == Kind.OTHER);
        activities.sort(Comparator.comparing(Activity::kind));

        var percents = new HashMap<String, Double>();
        for (var request : slowest)
            for (var cause : sampleCauses(request, activities))
                percents.merge(cause, 100.0 / slowest.size() / SAMPLES_PER_REQUEST, Double::sum);
        System.out.printf(
                "%d requests took %.1f ms or more:%n",
                slowest.size(), slowest.getLast().durationNs() / 1e6);
        percents.entrySet().stream()
                .filter(entry -> entry.getValue() >= 1)
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .forEach(entry -> System.out.printf("%3.0f%% %s%n", entry.getValue(), entry.getKey()));
    }

    private static List<String> sampleCauses(Span request, List<Activity> activities) {
        var overlapping = activities.stream()
                .filter(other -> other.span().contains(request.startNs())
                        || request.contains(other.span().startNs()))
                .toList();
        var causes = new ArrayList<String>();
        for (int i = 0; i < SAMPLES_PER_REQUEST; i++) {
            long timeNs = request.startNs() + request.durationNs() * i / SAMPLES_PER_REQUEST;
            causes.add(causeAmong(overlapping.stream()
                    .filter(other -> other.span().contains(timeNs))
                    .toList()));
        }
        return causes;
    }

    private static String causeAmong(List<Activity> ongoing) {
        if (ongoing.isEmpty()) return "nothing long: short steps, or a wait for a core";
        var first = ongoing.getFirst();
        if (first.kind() != Kind.COMMIT) return first.name();
        return ongoing.stream()
                .filter(other -> other.kind() != Kind.COMMIT)
                .map(other -> "commit " + other.name())
                .findFirst()
                .orElse("commit");
    }

    private static Activity activityOf(RecordedEvent event) {
        var span = new Span(toNs(event.getStartTime()), toNs(event.getEndTime()));
        var thread = event.hasField("eventThread") && event.getThread() != null
                ? String.valueOf(event.getThread().getJavaName())
                : "";
        var type = event.getEventType().getName();
        if (type.equals("jdk.FileWrite") && thread.startsWith("millrace-loop"))
            return new Activity(span, Kind.LOOP_WRITE, "event loop in a write to a file");
        if (type.equals("jdk.FileForce") && !thread.startsWith("log-commit"))
            return new Activity(span, Kind.BACKGROUND, "beside a background sync");
        return switch (type) {
            case "jdk.GCPhasePause" -> new Activity(span, Kind.COLLECTION, "garbage collection");
            case "millrace.LoopIteration" ->
                new Activity(span, Kind.ITERATION, "event loop busy: " + event.getString("activity"));
            case "millrace.Commit" -> new Activity(span, Kind.COMMIT, "commit");
            case "millrace.BackgroundWrite" ->
                new Activity(span, Kind.BACKGROUND, "beside a background " + event.getString("operation"));
            case "jdk.Compilation" -> new Activity(span, Kind.COMPILATION, "beside the JIT compiler");
            default -> new Activity(span, Kind.OTHER, type);
        };
    }

    private static long toNs(Instant time) {
        return ChronoUnit.NANOS.between(Instant.EPOCH, time);
    }
}
