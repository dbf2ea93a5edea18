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

    /// The routes that the previous release lacks, so that `requests.txt` cannot have them.
    private static final List<String> UNRELEASED = List.of(
            "POST /api/v1/topics {\"name\":\"emptied\"}",
            "DELETE /api/v1/topics/emptied/messages",
            "PATCH /api/v1/quotas {\"user\":\"audited\",\"name\":\"producer_byte_rate\",\"limit\":1024}");

    private static final Pattern LINE = Pattern.compile("AuditLog: \\{\"time\":\"([^\"]+)\".*\"client\":\"http\"");

    private record Sent(String request, long startMs, long endMs) {}

    private final List<Sent> sent = new ArrayList<>();

    /// The node writes its log in the background, so lines are matched with requests by their times.
    void onReply(ScriptedRequest request, long startMs) {
        sent.add(new Sent(request.text(), startMs, System.currentTimeMillis()));
    }

    void sendUnreleased(ScriptedUser user) {
        for (var text : UNRELEASED) {
            var request = new ScriptedRequest(text, "unreleased", "status 20", List.of());
            long startMs = System.currentTimeMillis();
            user.send(request);
            onReply(request, startMs);
        }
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
                .filter(route -> logged.stream()
                        .noneMatch(request -> request.matches(route.replaceAll("\\{\\w+}", "[^/? ]+") + "([? ].*)?")))
                .toList();
    }
}
