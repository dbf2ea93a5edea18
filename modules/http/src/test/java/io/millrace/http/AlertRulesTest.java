package io.millrace.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The alert rules use only metrics that a node exports, and fire when they should.
class AlertRulesTest {

    private static final Path RULES = Path.of("..", "..", "docs", "alerts.yml");
    private static final Path CASES = RULES.resolveSibling("alerts-test.yml");

    /// The metrics of other modules, with the suffixes that Prometheus adds for their types.
    private static final Set<String> MODULE_METRICS = Set.of(
            "millrace_replica_conflict",
            "millrace_stray_directories",
            "millrace_requests_total",
            "millrace_requests_queued",
            "millrace_isr_shrinks_total",
            "millrace_request_errors_total",
            "millrace_request_seconds_bucket",
            "millrace_group_lag_records",
            "millrace_group_lag_seconds",
            "millrace_group_idle_seconds",
            "millrace_group_unread_records",
            "millrace_group_unread_seconds",
            "millrace_group_split_wait_seconds",
            "millrace_group_deleted_unread_records",
            "millrace_group_retention_used_percent",
            "millrace_loop_utilisation_percent",
            "millrace_loop_failures_total",
            "millrace_connections_closed_total",
            "millrace_accept_failures_total",
            "millrace_client_state_used_percent",
            "millrace_producers_evicted_total",
            "millrace_producers_refused_total",
            "millrace_disk_failed",
            "millrace_disk_free_bytes",
            "millrace_disk_full",
            "millrace_disk_quota_bytes",
            "millrace_disk_quota_used_bytes",
            "millrace_disk_size_bytes",
            "millrace_disk_stalled",
            "millrace_failure_domains",
            "millrace_failure_domains_critical",
            "millrace_late_batches_total",
            "millrace_partitioner_conflict",
            "millrace_link_lag_seconds",
            "millrace_link_paused",
            "millrace_link_stopped_partitions",
            "millrace_link_stray_records",
            "millrace_link_troubles",
            "millrace_link_uncopied_topics",
            "millrace_log_cut_bytes_total",
            "millrace_log_cleaner_uncleanable_partitions",
            "millrace_log_quarantined_offsets_total",
            "millrace_log_scrub_damaged_total",
            "millrace_log_scrub_failing_partitions",
            "millrace_log_scrub_misread_total",
            "millrace_log_scrub_oldest_seconds",
            "millrace_log_sync_seconds_bucket",
            "millrace_node_demoted",
            "millrace_nodes_fenced",
            "millrace_object_store_backup_age_seconds",
            "millrace_object_store_upload_lag_seconds",
            "millrace_object_store_usable",
            "millrace_object_store_holds",
            "millrace_partitions_missing_replicas",
            "millrace_partitions_offline",
            "millrace_partitions_under_replicated",
            "millrace_quorum_is_near",
            "millrace_share_stalled");

    @Test
    void everyMetricInARuleExists() throws IOException {
        var shown = new ByteArrayOutputStream();
        io.prometheus.metrics.expositionformats.ExpositionFormats.init()
                .getPrometheusTextFormatWriter()
                .write(shown, new PrometheusMetrics().scrape());
        var there = shown.toString(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("[{ ]", -1)[0])
                .collect(Collectors.toCollection(TreeSet::new));
        there.addAll(MODULE_METRICS);

        var named = new TreeSet<String>();
        Pattern.compile("\\b(millrace|jvm|process)_[a-z_]+")
                .matcher(expressions())
                .results()
                .forEach(found -> named.add(found.group()));
        assertTrue(named.size() > 10, named.toString());
        named.removeAll(there);
        assertEquals(Set.of(), named);
    }

    @Test
    void everyRuleHasASeverityAndAnAction() throws IOException {
        var rules = Files.readString(RULES).split("- alert: ", -1);
        for (int i = 1; i < rules.length; i++) {
            var rule = rules[i];
            for (var part : Set.of("expr:", "severity:", "summary:", "action:"))
                assertTrue(rule.contains(part), part + " is missing: " + rule);
            assertEquals(balance(rule, '(', ')') + balance(rule, '{', '}') + balance(rule, '[', ']'), 0, rule);
        }
    }

    @Test
    void everyRuleHasATestCase() throws IOException {
        var cases = Files.readString(CASES);
        var untested = Pattern.compile("- alert: (\\w+)")
                .matcher(Files.readString(RULES))
                .results()
                .map(found -> found.group(1))
                .filter(alert -> !cases.contains("alertname=\"" + alert + "\""))
                .toList();
        assertEquals(List.of(), untested);
    }

    /// Needs promtool, from Debian's package `prometheus`.
    @Test
    @Tag("full")
    void prometheusFiresEachAlertInItsCases() throws IOException, InterruptedException {
        var promtool = new ProcessBuilder("promtool", "test", "rules", CASES.toString())
                .redirectErrorStream(true)
                .start();
        var output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, promtool.waitFor(), output);
    }

    private static String expressions() throws IOException {
        return Files.readString(RULES)
                .lines()
                .filter(line -> !line.contains("summary:") && !line.contains("action:"))
                .collect(Collectors.joining("\n"));
    }

    private static long balance(String text, char open, char close) {
        return Math.abs(text.chars().filter(c -> c == open).count()
                - text.chars().filter(c -> c == close).count());
    }
}
