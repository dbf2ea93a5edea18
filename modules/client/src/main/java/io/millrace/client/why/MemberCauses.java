package io.millrace.client.why;

import static io.millrace.model.NameText.shellWord;

import io.millrace.client.KafkaSession;
import io.millrace.client.NodeMessages;
import io.millrace.client.group.GroupDescription;
import io.millrace.model.DurationText;
import io.millrace.model.activity.ClientReport;
import io.millrace.model.activity.GroupEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// The causes in the members of a group: none, idle, restless or too slow.
///
/// @param clients those that have taken part in the group, also if they are no members any more
/// @param events  the oldest first
record MemberCauses(
        String group,
        GroupDescription description,
        List<Backlog> backlogs,
        List<ClientReport> clients,
        List<GroupEvent> events) {

    /// Fewer departures and changes in ten minutes are ordinary.
    private static final int MIN_DISTURBANCES = 3;

    /// Longer than `max.poll.interval.ms` by default, which is the rhythm of a member that is removed again and
    /// again.
    private static final long SETTLED_MS = 360_000;

    /// Kafka Streams commits every 30 seconds by default.
    private static final long STREAMS_PATIENCE_MS = 45_000;

    private static final long COMMIT_PATIENCE_MS = 60_000;
    private static final String POLL_ADVICE =
            "Its application hangs, has paused, or takes long for a batch: take a thread dump"
                    + " and restart it, or lower max.poll.records. This shows the members:";

    private static final String RESTORE_ADVICE =
            "Kafka Streams reads no input while it restores state: if its log says so, wait."
                    + " Otherwise take a thread dump and restart it. This shows the members:";

    /// @param knowsAllFetches false if a node that may have served fetches has not reported them
    List<Cause> find(boolean knowsAllFetches) {
        if (description.state().equals("NotReady"))
            return List.of(new Cause(
                    Cause.Kind.NOT_ASSIGNED,
                    "The streams group has no tasks: a topic is missing, or has the wrong number of partitions.",
                    "The log of the application says which, and why. This names the missing topics:",
                    describeCommand()));
        var causes = new ArrayList<Cause>();
        // the members of a classic group stop fetching while they wait for each other
        if (isWaitingForJoins()) awaitedMembers(causes);
        else if (knowsAllFetches) clients.forEach(client -> notPolling(client).ifPresent(causes::add));
        if (sum(Backlog::lag, _ -> true) == 0) return causes;
        rebalances().ifPresent(causes::add);
        if (description.members().isEmpty())
            causes.add(new Cause(
                    Cause.Kind.NO_MEMBERS,
                    "The group has no members." + lastDeparture(),
                    "Start its consumers. If the records are not needed, this shows how to skip them:",
                    "millrace group reset-offsets %s --to latest".formatted(shellWord(group))));
        return causes;
    }

    /// How long a healthy group may take to commit a record.
    static long patienceMs(GroupDescription description) {
        return isStreamsApplication(description) ? STREAMS_PATIENCE_MS : Inquiry.PATIENCE_MS;
    }

    /// The topics of the members. If all have left, perhaps before their first commit, what they have fetched.
    static List<String> topicsRead(String group, GroupDescription description, List<ClientReport> clients) {
        if (!description.members().isEmpty() || description.type().equals("share"))
            return description.members().stream()
                    .flatMap(member -> member.partitions().keySet().stream())
                    .toList();
        // a fetch does not say for which group it is
        return clients.stream()
                .filter(client -> client.names().groups().equals(List.of(group)) && !ClientCauses.isTool(client))
                .flatMap(client -> client.names().reads().stream())
                .toList();
    }

    /// With the classic protocol, only the names of its clients give Kafka Streams away.
    private static boolean isStreamsApplication(GroupDescription description) {
        return description.type().equals("streams")
                || description.members().stream()
                        .anyMatch(member -> member.clientId().contains("-StreamThread-"));
    }

    private boolean isWaitingForJoins() {
        return description.state().equals("PreparingRebalance");
    }

    private void awaitedMembers(List<Cause> causes) {
        var ids =
                ofKind(GroupEvent.Kind.AWAITED).stream().map(GroupEvent::reason).collect(Collectors.toSet());
        for (var member : description.members())
            if (ids.contains(member.memberId()))
                causes.add(new Cause(
                        Cause.Kind.REBALANCES,
                        "The group is rebalancing, and waits for member %s to poll and join again."
                                .formatted(Phrases.client(member)),
                        "If this lasts longer than a few seconds, restart that member. This shows the members:",
                        describeCommand()));
    }

    private Optional<Cause> notPolling(ClientReport client) {
        var presence = client.presence();
        long idleMs = Math.min(presence.fetchIdleMs(), presence.ageMs());
        boolean isPaused = client.throttling() != null && client.throttling().ageMs() < Inquiry.PATIENCE_MS;
        if (idleMs < Inquiry.PATIENCE_MS || isPaused) return Optional.empty();
        var who = Phrases.client(client);
        var idle = DurationText.formatShort(idleMs);
        var members = description.members().stream()
                .filter(member -> Phrases.client(member).equals(who))
                .toList();
        if (members.isEmpty()) {
            // a node keeps the connection of an HTTP client that has gone
            boolean hasDroppedOut = presence.isReaderConnected()
                    && !client.identity().clientId().equals(KafkaSession.CLIENT_ID)
                    && sum(Backlog::overdue, _ -> true) > 0
                    && ofKind(GroupEvent.Kind.LEFT).stream()
                            .anyMatch(event -> who(event).equals(who));
            if (!hasDroppedOut) return Optional.empty();
            var droppedOut = "Client %s has not polled for %s and has dropped out of the group, but is still connected."
                    .formatted(who, idle);
            return Optional.of(new Cause(Cause.Kind.NOT_POLLING, droppedOut, POLL_ADVICE, describeCommand()));
        }
        // a restart with another user or library leaves an idle client with the same name behind
        if (clients.stream()
                .anyMatch(other ->
                        Phrases.client(other).equals(who) && other.presence().fetchIdleMs() < Inquiry.PATIENCE_MS))
            return Optional.empty();
        long waiting = sum(Backlog::lag, backlog -> members.stream().anyMatch(backlog::isAssignedTo));
        if (waiting == 0 || mayBeWorking(client)) return Optional.empty();
        return Optional.of(new Cause(
                Cause.Kind.NOT_POLLING,
                "Member %s does not poll: it has not fetched for %s, with %s waiting in its partitions."
                        .formatted(who, idle, Phrases.count(waiting, "record")),
                isStreamsApplication(description) ? RESTORE_ADVICE : POLL_ADVICE,
                describeCommand()));
    }

    /// A member does not fetch while it works through its buffer, but its offsets advance. With transactions, a
    /// producer at its address commits them.
    private boolean mayBeWorking(ClientReport member) {
        long patienceMs = patienceMs(description);
        return Math.min(member.presence().commitIdleMs(), member.presence().ageMs()) < patienceMs
                || clients.stream()
                        .anyMatch(other -> other.presence().fetchIdleMs() == ClientReport.NEVER
                                && other.presence().commitIdleMs() < patienceMs
                                && other.identity()
                                        .address()
                                        .equals(member.identity().address()));
    }

    private Optional<Cause> rebalances() {
        var rebalances = ofKind(GroupEvent.Kind.REBALANCE);
        var disturbances = events.stream()
                .filter(event -> event.kind() == GroupEvent.Kind.LEFT || event.kind() == GroupEvent.Kind.CHANGED)
                .toList();
        if (disturbances.size() < MIN_DISTURBANCES
                || rebalances.size() < 2
                || disturbances.getLast().ageMs() > SETTLED_MS
                || sum(Backlog::overdue, _ -> true) == 0) return Optional.empty();
        var most = Collections.max(
                disturbances.stream()
                        .collect(Collectors.groupingBy(MemberCauses::who, TreeMap::new, Collectors.toList()))
                        .values(),
                Comparator.comparingInt(List::size));
        // each member has left once: the application was stopped
        if (most.size() == 1 && description.members().isEmpty()) return Optional.empty();
        boolean leaves = most.getLast().kind() == GroupEvent.Kind.LEFT;
        var culprit = most.size() == 1
                ? "%d clients have left or changed, last %s".formatted(disturbances.size(), who(disturbances.getLast()))
                : "client %s has %s %d times"
                        .formatted(
                                who(most.getLast()),
                                leaves ? "left" : "changed its subscription or asked for it",
                                most.size());
        boolean timesOut = rebalances.stream().anyMatch(event -> NodeMessages.isSessionTimeout(event.reason()));
        return Optional.of(new Cause(
                Cause.Kind.REBALANCES,
                "The group keeps rebalancing: in the last 10 minutes, %s.%s"
                        .formatted(culprit, timesOut ? " Sessions have timed out." : ""),
                (leaves
                                ? "Look in its log for crashes, or for batches that take longer than max.poll.interval.ms."
                                : "Let it subscribe once and keep its subscription.")
                        + " This shows the members:",
                describeCommand()));
    }

    /// Why records are overdue if nothing is in their way.
    List<Cause> findSlowness() {
        var causes = new ArrayList<Cause>();
        var members = description.members();
        if (members.isEmpty() || sum(Backlog::overdue, _ -> true) == 0) return causes;
        if (!description.state().equals("Stable"))
            return List.of(new Cause(
                    Cause.Kind.REBALANCES,
                    "The group is rebalancing now.",
                    "That usually takes seconds. This shows its state:",
                    describeCommand()));
        var slowest = Collections.max(
                members,
                Comparator.comparingLong(member -> sum(Backlog::overdue, backlog -> backlog.isAssignedTo(member))));
        backlogs.stream()
                .filter(backlog -> backlog.overdue() > 0 && backlog.isAssignedTo(slowest))
                .max(Comparator.comparingLong(Backlog::overdue))
                .ifPresent(worst -> causes.add(slow(slowest, worst.topic())));
        backlogs.stream()
                .filter(backlog -> backlog.overdue() > 0 && members.stream().noneMatch(backlog::isAssignedTo))
                .map(Backlog::topic)
                .distinct()
                .forEach(topic -> causes.add(notAssigned(topic)));
        return causes;
    }

    private Cause notAssigned(String topic) {
        var summary = "Records wait in partitions of %s that no member has.".formatted(topic);
        // the description of a streams group lacks the topics that it reads by a pattern
        boolean mayBeSubscribed = isStreamsApplication(description)
                || description.members().stream()
                        .anyMatch(member -> member.partitions().containsKey(topic));
        if (mayBeSubscribed)
            return new Cause(
                    Cause.Kind.NOT_ASSIGNED,
                    summary,
                    "Members may take metadata.max.age.ms to notice new partitions. This shows what each member has:",
                    describeCommand());
        return new Cause(
                Cause.Kind.NOT_ASSIGNED,
                summary,
                "If the group no longer subscribes to the topic, delete its offsets there:",
                "millrace group delete-offsets %s --topic %s".formatted(shellWord(group), shellWord(topic)));
    }

    private Cause slow(GroupDescription.Member member, String topic) {
        var who = Phrases.client(member);
        boolean isShared = description.type().equals("share");
        // with transactions, another client commits for the member
        boolean commits = isShared
                || clients.isEmpty()
                || clients.stream()
                        .map(ClientReport::presence)
                        .anyMatch(presence -> Math.min(presence.commitIdleMs(), presence.ageMs()) < COMMIT_PATIENCE_MS);
        if (!commits)
            return new Cause(
                    Cause.Kind.NOT_COMMITTING,
                    "Member %s fetches, but the group has committed no new offset for over a minute.".formatted(who),
                    "It may be stuck at one record, or never commit: look in its log. This shows the offsets:",
                    describeCommand());
        var summary =
                "Nothing in the cluster holds the group up: its members are slow or still catching up, above all %s, with %s waiting."
                        .formatted(
                                who,
                                Phrases.count(sum(Backlog::lag, backlog -> backlog.isAssignedTo(member)), "record"));
        long partitions = sum(_ -> 1, backlog -> backlog.topic().equals(topic));
        if (isStreamsApplication(description))
            return new Cause(
                    Cause.Kind.SLOW,
                    summary,
                    "Start more threads, up to one for each task, or make them faster. More partitions would not fit"
                            + " its internal topics. This shows whether the lag shrinks:",
                    describeCommand());
        if (isShared || partitions > description.members().size())
            return new Cause(
                    Cause.Kind.SLOW,
                    summary,
                    "Start more members. This shows whether the lag shrinks:",
                    describeCommand());
        return new Cause(
                Cause.Kind.SLOW,
                summary,
                "More members would get no partition. Make them faster, or add partitions:",
                "millrace topic alter %s --partitions %d --keep-order".formatted(shellWord(topic), 2 * partitions));
    }

    private String lastDeparture() {
        var left = ofKind(GroupEvent.Kind.LEFT);
        if (left.isEmpty()) return "";
        return " The last, %s, left %s ago."
                .formatted(
                        who(left.getLast()),
                        DurationText.formatShort(left.getLast().ageMs()));
    }

    private static String who(GroupEvent event) {
        return event.address().isEmpty() ? "(unknown)" : Phrases.client(event.clientId(), event.address());
    }

    private List<GroupEvent> ofKind(GroupEvent.Kind kind) {
        return events.stream().filter(event -> event.kind() == kind).toList();
    }

    private long sum(ToLongFunction<Backlog> amount, Predicate<Backlog> which) {
        return backlogs.stream().filter(which).mapToLong(amount).sum();
    }

    private String describeCommand() {
        return "millrace group describe " + shellWord(group);
    }
}
