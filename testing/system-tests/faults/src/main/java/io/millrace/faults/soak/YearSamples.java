package io.millrace.faults.soak;

import io.millrace.faults.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/// Measures the first node and the bucket every ten days, and compares the last month with the third.
final class YearSamples {

    static final int INTERVAL_DAYS = 10;

    private static final int PER_MONTH = ShortDays.MONTH / INTERVAL_DAYS;

    private static final List<Trends.Measure> LIMITED = List.of(
            Trends.Measure.HEAP,
            Trends.Measure.RESIDENT,
            Trends.Measure.DESCRIPTORS,
            Trends.Measure.FILES,
            Trends.Measure.OBJECTS,
            Trends.Measure.IDLE_CPU);

    /// The parts of a path that differ between files of one kind: ids, offsets and numbers.
    private static final Pattern NUMBER = Pattern.compile("[0-9a-f]{8,}|[0-9]+");

    private static final Pattern SEGMENT_OF_DELAYS = Pattern.compile("(__delayed_records-\\d+/\\d+)\\..*");

    private static final String OBJECTS_OF_DELAYS = "cluster/delayed/";

    /// Delivered records stay in their log and in backups for a good ten minutes, which no setting shortens.
    private static final Duration DELAY_LOG_KEPT = Duration.ofMinutes(13);

    private final Trends trends = new Trends();
    private final List<Map<Trends.Measure, Census>> censuses = new ArrayList<>();
    private final SoakNode node;
    private final Path bucket;
    private final Path out;

    /// The names of the topics that stay, by their folders in the bucket.
    private final Map<String, String> topics = new HashMap<>();

    /// The measurements since the last sample.
    private DoubleSummaryStatistics idleCpus = new DoubleSummaryStatistics();

    YearSamples(YearCluster cluster, Admin admin, Path out) throws Exception {
        this.out = out;
        node = cluster.first();
        bucket = cluster.bucket();
        var hex = HexFormat.of();
        for (var topic : admin.listTopics().listings().get()) {
            var id = topic.topicId();
            topics.put(
                    hex.toHexDigits(id.getMostSignificantBits()) + hex.toHexDigits(id.getLeastSignificantBits()),
                    topic.name());
        }
    }

    /// Whether a day is in the third month, or in the last month that has all its samples.
    static boolean isCompared(int day, int lastDay) {
        int end = day <= 3 * ShortDays.MONTH ? 3 * ShortDays.MONTH : lastDay - lastDay % INTERVAL_DAYS;
        return day > end - ShortDays.MONTH && day <= end;
    }

    /// Adds a measurement to the next sample. Single measurements differ by more than the growth that is allowed.
    void measureIdleCpu() throws Exception {
        idleCpus.accept(IdleCpu.measure(node.pid()));
    }

    /// Call it while nothing is written. It takes about six seconds, and partitions go dormant after ten.
    String sample(int day) throws Exception {
        measureIdleCpu();
        double idleCpu = idleCpus.getAverage();
        idleCpus = new DoubleSummaryStatistics();
        var histogram = Shell.run(
                System.getProperty("java.home") + "/bin/jcmd", Long.toString(node.pid()), "GC.class_histogram");
        Files.writeString(out.resolve("heap-%03d.txt".formatted(day)), histogram);
        var heap = Census.ofHistogram(histogram);
        if (heap.total() == 0) throw new IOException("jcmd has printed no histogram: " + histogram);
        var files = Census.ofFiles(node.data(), this::fileKind).filter(kind -> !kind.isEmpty());
        var objects = Census.ofFiles(bucket, this::objectKind).filter(kind -> !kind.isEmpty());
        Predicate<String> isKept = kind -> YearTraffic.KEPT_TOPICS.stream().anyMatch(kind::contains);
        var expiringFiles = files.filter(isKept.negate());
        var expiringObjects = objects.filter(isKept.negate());
        censuses.add(Map.of(
                Trends.Measure.HEAP,
                heap,
                Trends.Measure.FILES,
                expiringFiles,
                Trends.Measure.OBJECTS,
                expiringObjects));
        var line = String.join(
                "; ",
                add(Trends.Measure.HEAP, heap.total() / 1e6),
                add(Trends.Measure.RESIDENT, node.metric("process_resident_memory_bytes") / 1e6),
                add(Trends.Measure.DESCRIPTORS, node.metric("process_open_fds")),
                add(Trends.Measure.FILES, (double) expiringFiles.total()),
                add(Trends.Measure.OBJECTS, (double) expiringObjects.total()),
                add(Trends.Measure.IDLE_CPU, idleCpu));
        add(Trends.Measure.KEPT_FILES, (double) files.filter(isKept).total());
        add(Trends.Measure.KEPT_OBJECTS, (double) objects.filter(isKept).total());
        Files.writeString(out.resolve("trends.csv"), trends.csv());
        Files.writeString(out.resolve("trends.svg"), TrendPlot.svg(trends, day + " days"));
        return line;
    }

    private String add(Trends.Measure measure, double value) {
        boolean isOfBucket = measure == Trends.Measure.OBJECTS || measure == Trends.Measure.KEPT_OBJECTS;
        trends.add(measure, isOfBucket ? "bucket" : node.name(), value);
        return String.format(Locale.ROOT, "%s %.1f", measure.title, value);
    }

    private static String kind(String path) {
        return NUMBER.matcher(path).replaceAll("N");
    }

    /// Recent segments of delayed records have no kind. The empty segment of an unused partition always counts.
    private String fileKind(String path) {
        var segment = SEGMENT_OF_DELAYS.matcher(path);
        if (!segment.matches()) return kind(path);
        var records = node.data().resolve(segment.group(1) + ".log").toFile();
        if (records.exists() && records.length() == 0) return kind(path);
        return isStillKept(node.data().resolve(path)) ? "" : kind(path);
    }

    private static boolean isStillKept(Path delayedRecords) {
        return System.currentTimeMillis() - delayedRecords.toFile().lastModified() < DELAY_LOG_KEPT.toMillis();
    }

    /// MinIO keeps each object in a folder with a file `xl.meta`. Other files have no kind, nor have recent
    /// objects of delayed records.
    private String objectKind(String path) {
        if (!path.endsWith("/xl.meta")) return "";
        if (path.startsWith(OBJECTS_OF_DELAYS) && isStillKept(bucket.resolve(path))) return "";
        return kind(Stream.of(path.substring(0, path.lastIndexOf('/')).split("/", -1))
                .map(part -> topics.getOrDefault(part, part))
                .collect(Collectors.joining("/")));
    }

    /// Whether a whole month follows the third month.
    boolean hasTrends() {
        return censuses.size() >= 4 * PER_MONTH;
    }

    boolean hasGrown() {
        return hasTrends() && LIMITED.stream().map(this::change).anyMatch(Trends.Change::isGrowth);
    }

    /// A line for each measure. If a measure has grown, the classes or folders that have grown most follow.
    List<String> describe() {
        if (!hasTrends()) return List.of("trends are unknown: they need 120 days");
        var lines = new ArrayList<String>();
        for (var measure : LIMITED) {
            lines.add(change(measure).describe());
            var earlier = censuses.get(3 * PER_MONTH - 1).get(measure);
            var later = censuses.getLast().get(measure);
            if (change(measure).isGrowth() && earlier != null && later != null)
                lines.addAll(later.growthSince(earlier));
        }
        for (var measure : List.of(Trends.Measure.KEPT_FILES, Trends.Measure.KEPT_OBJECTS)) {
            var change = change(measure);
            lines.add(
                    "%s, %s: %.0f, then %.0f".formatted(change.name(), measure.title, change.before(), change.after()));
        }
        return lines;
    }

    private Trends.Change change(Trends.Measure measure) {
        return trends.change(measure, 2 * PER_MONTH, 3 * PER_MONTH, censuses.size() - PER_MONTH);
    }
}
