package io.millrace.acceptance;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A row of [ConsentScenario]: a change that loses something, in each interface that has it.
///
/// In all texts `@` is the name of a topic with ten records, of which the group `@.g` has read two.
///
/// @param loss  the part of the refusal that has the count
/// @param probe a `GET` of the REST API and a JSON pointer, whose value the change alters
/// @param setUp commands, or requests in the form of `request`
/// @param request `METHOD PATH BODY`, with single quotes
/// @param file  the options of `apply`, and then the file
record LossyChange(
        String name,
        String loss,
        String probe,
        List<String> setUp,
        List<String> commands,
        @Nullable String request,
        @Nullable String file,
        @Nullable Dialog dialog) {

    /// @param page   the address after the `#`
    /// @param button its label
    /// @param values by the name of the field
    record Dialog(String page, String button, Map<String, String> values) {}

    /// A step of the set-up: a producer creates the topic `@.q` by writing to it.
    static final String FIRST_USE = "first use";

    /// A step of the set-up: waits until the queue `@.q` has two dead letters.
    static final String DEAD_LETTERS = "dead letters";

    private static final String SETTINGS = "/topics/@/settings";
    private static final String OFFSET = "consumer-groups/@.g/offsets /offsets/0/offset";
    private static final List<String> QUEUE = List.of(
            "queue create @.q --keep-dead forever",
            "POST topics/@.q/messages {'value': 1} {'value': 2} {'value': 3}",
            "POST topics/dlq.@.q/messages {'value': 1} {'value': 2}");

    static final List<LossyChange> ALL = List.of(
            setting("retention.ms", "30m", "10 present records"),
            setting("retention.bytes", "0B", "10 of 10 records"),
            setting("retention.consumers", "*", "2 of 10 records"),
            setting("cleanup.policy", "compact", "up to 10 of 10 records"),
            of("return to a default", "10 present records", "topics/@ /config/cleanup.policy")
                    .after("config set cleanup.policy=compact retention.ms=7d --topic @ --allow-loss")
                    .by("config unset cleanup.policy --topic @", "topic alter @ --unset cleanup.policy")
                    .request("PATCH topics/@ {'config': {'cleanup.policy': null}}"),
            of("a default of the cluster", "topic @: 10 present records", "topics/@ /settings")
                    .after("config set log.retention.ms=7d --broker default", "config unset retention.ms --topic @")
                    .by("config set log.retention.ms=50m --broker default"),
            of("delete a topic", "10 of 10 records", "topics/@ /name")
                    .by("topic delete @")
                    .request("DELETE topics/@")
                    .dialog(SETTINGS, "Delete the topic", Map.of("name", "@")),
            of("prune a topic", "10 of 10 records", "topics/@ /name")
                    .after("apply {owner: @, topics: [{name: @, config: {retention.ms: -1}}]}")
                    .file("--prune {owner: @, topics: []}"),
            of("empty a topic", "10 of 10 records", "topics/@ /partitions/0/earliest_offset")
                    .by("topic delete-records @ --before latest")
                    .request("DELETE topics/@/messages")
                    .dialog(SETTINGS, "Empty the topic", Map.of("name", "@")),
            of("purge delayed records", "1 delayed record", "topics/@/delayed /messages")
                    .after(
                            "config set delivery.delay=on --topic @",
                            "POST topics/@/messages {'value': 1, 'headers': {'deliver-after': '1d'}}")
                    .by("topic delayed purge @")
                    .request("DELETE topics/@/delayed"),
            of("delete a view", "1 offset in @.v", "topics/@.v /name")
                    .after(
                            "topic view create @.v --from @ --where NOT(a=1)",
                            "POST consumer-groups/@.g/offsets {'topic': '@.v', 'partitions': [{'partition': 0, 'offset': 2}]}")
                    .by("topic view delete @.v")
                    .request("DELETE topics/@.v"),
            of("delete a group", "8 unread records", OFFSET)
                    .by("group delete @.g")
                    .request("DELETE consumer-groups/@.g")
                    .dialog("/groups/@.g", "Delete the group", Map.of()),
            of("delete offsets", "8 unread records", OFFSET)
                    .by("group delete-offsets @.g --topic @")
                    .request("DELETE consumer-groups/@.g/offsets")
                    .dialog("/groups/@.g", "Delete offsets", Map.of()),
            of("skip records", "8 unread records", OFFSET)
                    .request("POST consumer-groups/@.g/offsets/reset {'topic': '@', 'to': 'latest'}")
                    .dialog("/groups/@.g", "Reset offsets", Map.of("topic", "@", "to", "latest")),
            of("delete a queue", "3 of 3 records", "queues/@.q /name")
                    .after(QUEUE)
                    .by("queue delete @.q")
                    .request("DELETE queues/@.q")
                    .dialog("/queues/@.q", "Delete the queue", Map.of("name", "@.q")),
            of("purge a queue", "3 unfinished jobs", "topics/@.q /partitions/0/earliest_offset")
                    .after(QUEUE)
                    .by("queue purge @.q")
                    .request("POST queues/@.q/purge {}")
                    .dialog("/queues/@.q", "Purge the queue", Map.of()),
            of("let jobs expire", "3 unfinished jobs", "queues/@.q /settings/ttl_ms")
                    .after(QUEUE)
                    .by("queue alter @.q --ttl 1ms")
                    .request("PATCH queues/@.q {'ttl_ms': '1ms'}")
                    .file("{queues: [{name: @.q, ttl: 1ms}]}")
                    .dialog("/queues/@.q", "Change the settings", Map.of("ttl_ms", "1ms")),
            of("keep dead letters briefly", "2 present records", "queues/@.q /settings/keep_dead_ms")
                    .after(QUEUE)
                    .by("queue alter @.q --keep-dead 10m")
                    .request("PATCH queues/@.q {'keep_dead_ms': '10m'}")
                    .file("{queues: [{name: @.q, keep-dead: 10m}]}")
                    .dialog("/queues/@.q", "Change the settings", Map.of("keep_dead_ms", "10m")),
            of("purge dead letters", "2 of 2 dead letters", "topics/dlq.@.q /partitions/0/earliest_offset")
                    .after(
                            "queue create @.q --ttl 1ms",
                            "POST topics/@.q/messages {'value': 1} {'value': 2}",
                            DEAD_LETTERS)
                    .by("dlq purge dlq.@.q")
                    .request("POST dlq/dlq.@.q/purge {}")
                    .dialog("/queues/@.q/dead", "Purge dead letters", Map.of("which", "all")),
            of("create a queue whose jobs have expired", "will expire", "topics/@.q /config/delivery.ttl.ms")
                    .after(FIRST_USE)
                    .by("queue create @.q --ttl 1ms")
                    .request("POST queues {'name': '@.q', 'ttl_ms': '1ms'}")
                    .file("{queues: [{name: @.q, ttl: 1ms}]}"));

    private static LossyChange of(String name, String loss, String probe) {
        return new LossyChange(name, loss, probe, List.of(), List.of(), null, null, null);
    }

    private static LossyChange setting(String name, String value, String loss) {
        return of(name, loss, "topics/@ /config/" + name)
                .by(
                        "config set %s=%s --topic @".formatted(name, value),
                        "topic alter @ -c %s=%s".formatted(name, value))
                .request("PATCH topics/@ {'config': {'%s': '%s'}}".formatted(name, value))
                .file("{topics: [{name: @, config: {%s: '%s'}}]}".formatted(name, value))
                .dialog(SETTINGS, "Change " + name, Map.of("value", value));
    }

    private LossyChange after(String... steps) {
        return after(List.of(steps));
    }

    private LossyChange after(List<String> steps) {
        return new LossyChange(name, loss, probe, steps, commands, request, file, dialog);
    }

    private LossyChange by(String... lines) {
        return new LossyChange(name, loss, probe, setUp, List.of(lines), request, file, dialog);
    }

    private LossyChange request(String line) {
        return new LossyChange(name, loss, probe, setUp, commands, line, file, dialog);
    }

    private LossyChange file(String line) {
        return new LossyChange(name, loss, probe, setUp, commands, request, line, dialog);
    }

    private LossyChange dialog(String page, String button, Map<String, String> values) {
        return new LossyChange(name, loss, probe, setUp, commands, request, file, new Dialog(page, button, values));
    }

    /// The commands, and that which applies the file.
    List<String> commandLines() {
        var lines = new ArrayList<>(commands);
        if (file != null) lines.add("apply " + file);
        return lines;
    }
}
