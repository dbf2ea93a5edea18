package io.millrace.cli.rabbitmq;

import io.millrace.json.Json;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One line of the report of an import.
///
/// @param kind what it is about, such as `queue`
/// @param name in RabbitMQ for a difference, and otherwise in this cluster; empty for all of its kind
record ReportLine(Result result, String kind, String name, String detail) {

    enum Result {
        PLANNED,
        CREATED,
        EXISTS,
        DIFFERS,
        FAILED;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static ReportLine differs(String kind, String name, String detail) {
        return new ReportLine(Result.DIFFERS, kind, name, detail);
    }

    /// Names in RabbitMQ may have any characters, also those that control a terminal.
    String text() {
        return "%-7s  %s: %s".formatted(result.word(), (kind + " " + name).strip(), detail);
    }

    Map<String, @Nullable Object> toJson() {
        return Json.object("result", result.word(), "kind", kind, "name", name, "detail", detail);
    }
}
