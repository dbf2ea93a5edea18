package io.millrace.client.why;

import io.millrace.client.group.GroupDescription;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientReport;
import java.util.Locale;
import java.util.stream.Stream;

/// Parts of the sentences in a diagnosis.
final class Phrases {

    private static final int MAX_LISTED = 8;

    private Phrases() {}

    /// Such as `1,200 records`.
    static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    /// Such as `partitions 0, 2`.
    static String numbered(String noun, Stream<Integer> numbers) {
        var all = numbers.distinct().sorted().map(String::valueOf).toList();
        var listed = String.join(", ", all.subList(0, Math.min(MAX_LISTED, all.size())));
        var rest = all.size() > MAX_LISTED ? " and %d more".formatted(all.size() - MAX_LISTED) : "";
        return noun + (all.size() == 1 ? " " : "s ") + listed + rest;
    }

    /// Such as `worker-1 at 10.0.0.7`.
    static String client(String clientId, String address) {
        return ClientIdentity.shortened(clientId) + " at " + address.replace("/", "");
    }

    static String client(ClientReport client) {
        return client(client.identity().clientId(), client.identity().address());
    }

    static String client(GroupDescription.Member member) {
        return client(member.clientId(), member.clientHost());
    }
}
