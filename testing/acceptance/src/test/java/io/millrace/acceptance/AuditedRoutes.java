package io.millrace.acceptance;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Checks that every HTTP route except `GET` leaves a line in the audit log, or is listed here with the reason.
final class AuditedRoutes {

    private static final Set<String> WITHOUT_LINE = Set.of(
            // the work of applications
            "POST /api/v1/topics/{topic}/messages",
            "POST /api/v1/topics/{topic}/delayed/cancel",
            "POST /api/v1/consumer-groups/{group}/offsets",
            "POST /api/v1/consumer-groups/{group}/transactions",
            "DELETE /api/v1/consumer-groups/{group}/membership",
            "POST /api/v1/share-groups/{group}/receive",
            "POST /api/v1/share-groups/{group}/accept",
            "POST /api/v1/share-groups/{group}/reject",
            "POST /api/v1/share-groups/{group}/release",
            "POST /api/v1/share-groups/{group}/renew",
            // the script leaves it nothing to delete; it sends DeleteRecords
            "POST /api/v1/dlq/{topic}/purge",
            // they change nothing
            "POST /api/v1/links/{link}/check",
            "POST /api/v1/links/{link}/verify",
            "POST /api/v1/storage/verify",
            "POST /subjects/{subject}",
            "POST /compatibility/subjects/{subject}/versions",
            "POST /compatibility/subjects/{subject}/versions/{version}");

    private static final Pattern LINE = Pattern.compile("AuditLog: \\{\"time\":\"([^\"]+)\".*\"client\":\"http\"");

    private record Sent(ScriptedRequest request, long startMs, long endMs) {}

    private final List<Sent> sent = new ArrayList<>();

    /// The node writes its log in the background, so lines are matched with requests by their times.
    void onReply(ScriptedRequest request, long startMs) {
        sent.add(new Sent(request, startMs, System.currentTimeMillis()));
    }

    /// Returns when the node has logged all requests so far, which it does in their order.
    static void awaitLog(ScriptedUser user) {
        user.node().run("topic", "create", "audited");
        Await.until(
                "the last audit line",
                () -> user.logs().stream().anyMatch(line -> line.contains("AuditLog") && line.contains("audited")));
    }

    /// The routes of this build that lack a line.
    List<String> missing(Answers offered, List<String> log) {
        var times = new TreeSet<Long>();
        for (var line : log)
            LINE.matcher(line)
                    .results()
                    .forEach(found -> times.add(Instant.parse(found.group(1)).toEpochMilli()));
        var logged = sent.stream()
                .filter(each -> !times.subSet(each.startMs(), each.endMs() + 1).isEmpty())
                .map(Sent::request)
                .toList();
        return offered.subjects().stream()
                .filter(subject -> subject.startsWith(DeclaredInterface.ROUTE))
                .map(subject -> subject.substring(DeclaredInterface.ROUTE.length()))
                .filter(route -> !route.startsWith("GET ") && !WITHOUT_LINE.contains(route))
                .filter(route -> logged.stream().noneMatch(request -> request.calls(route)))
                .toList();
    }
}
