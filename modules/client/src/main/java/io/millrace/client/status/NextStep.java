package io.millrace.client.status;

import static io.millrace.model.NameText.shellWord;

import io.millrace.client.cluster.ClusterProblem;
import io.millrace.client.cluster.ToleranceText;
import io.millrace.client.queue.QueueDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Something in a [ClusterStatus] that needs a person.
///
/// @param finding what was found
/// @param action  what to do; may contain a command
public record NextStep(String finding, String action) {

    /// The most urgent first: what is broken, then what nobody reads, then what could break.
    public static List<NextStep> of(ClusterStatus status) {
        var steps = new ArrayList<NextStep>();
        for (var problem : status.problems()) steps.add(new NextStep(problem.detail(), problem.next()));
        for (var problem : status.storageProblems()) steps.add(new NextStep(problem, "see: millrace storage status"));
        boolean isBroken = !status.storageProblems().isEmpty()
                || status.problems().stream()
                        .anyMatch(problem -> problem.kind() != ClusterProblem.Kind.NO_ACCESS_CONTROL);
        for (var queue : Objects.requireNonNullElse(status.queues(), List.<QueueDescription>of())) addFor(queue, steps);
        for (var group : Objects.requireNonNullElse(status.groups(), List.<GroupBacklog>of()))
            if (isPositive(group.lag()) && Objects.equals(group.members(), 0))
                steps.add(new NextStep(
                        "group %s is behind, and has no members".formatted(group.group()),
                        "start its consumers; see: millrace why " + shellWord(group.group())));
        // the risks of a broken cluster repeat its problems
        if (!isBroken && status.tolerance() != null)
            for (var risk : status.tolerance().risks())
                steps.add(new NextStep(ToleranceText.detail(risk), ToleranceText.next(risk)));
        return steps;
    }

    private static void addFor(QueueDescription queue, List<NextStep> steps) {
        var name = shellWord(queue.name());
        if (queue.isKnownToBePaused())
            steps.add(new NextStep(
                    "queue %s is paused".formatted(queue.name()), "to go on, type: millrace queue resume " + name));
        for (var stall : queue.stalls())
            steps.add(new NextStep(
                    "queue %s is held up because %s"
                            .formatted(queue.name(), stall.reason().cause()),
                    "see: millrace queue describe " + name));
        if (isPositive(queue.counts().ready())
                && !queue.isKnownToBePaused()
                && queue.workers() != null
                && queue.workers().isEmpty())
            steps.add(new NextStep(
                    "queue %s has jobs, and no workers".formatted(queue.name()),
                    "start its workers; see: millrace why " + name));
        if (isPositive(queue.counts().dead()) && queue.deadLetterTopic() != null)
            steps.add(new NextStep(
                    "queue %s has dead letters".formatted(queue.name()),
                    "see: millrace dlq list " + shellWord(queue.deadLetterTopic())));
    }

    private static boolean isPositive(@Nullable Long count) {
        return count != null && count > 0;
    }
}
