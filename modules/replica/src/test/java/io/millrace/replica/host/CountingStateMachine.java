package io.millrace.replica.host;

import io.millrace.model.statemachine.BackgroundTask;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import io.millrace.model.statemachine.Ephemeral;
import io.millrace.model.statemachine.StateMachine;
import java.util.Collections;
import java.util.List;

/// A state machine that counts, to test its host.
final class CountingStateMachine
        implements StateMachine<CountingStateMachine.Command, CountingStateMachine.Event, String> {

    sealed interface Command {}

    /// Increments the counter, and replies with the new value.
    record Count(long token) implements Command {}

    /// Replies with the value.
    record GetCount(long token) implements Command {}

    /// Increments the counter after a delay.
    record CountIn(long token, long delayMs) implements Command {}

    record Later() implements Command {}

    /// Gets its reply with the next [Call].
    record Wait(long token) implements Command {}

    record Call(long token) implements Command {}

    /// Increments the counter, and starts a background task that returns how much to add.
    record CountWithTask(long token) implements Command {}

    /// The outcome of the background task.
    record TaskDone(int number) implements Command {}

    record Loaded() implements Command {}

    /// Fails in `decide`.
    record Fail(long token) implements Command {}

    /// The background task of [CountWithTask].
    record CountTask(int countedAlready) implements BackgroundTask<Command> {}

    sealed interface Event {}

    record Counted() implements Event {}

    record Waits(long token) implements Event, Ephemeral {}

    int count;
    private long waiting = -1;

    @Override
    public Decision<Command, Event, String> decide(Command command, long nowMs) {
        return switch (command) {
            case Count count -> new Decision<>(List.of(new Counted()), List.of(reply(count.token(), this.count + 1)));
            case GetCount tell -> new Decision<>(List.of(), List.of(reply(tell.token(), count)));
            case CountIn count ->
                new Decision<>(
                        List.of(),
                        List.of(
                                new Effect.SetTimer<>("count", count.delayMs(), new Later()),
                                new Effect.Reply<>(count.token(), "later")));
            case Later _ -> new Decision<>(List.of(new Counted()), List.of());
            case Wait wait -> new Decision<>(List.of(new Waits(wait.token())), List.of());
            case Call call ->
                new Decision<>(
                        List.of(new Waits(-1)),
                        List.of(new Effect.Reply<>(waiting, "called"), new Effect.Reply<>(call.token(), "done")));
            case CountWithTask inquire ->
                new Decision<>(
                        List.of(new Counted()),
                        List.of(reply(inquire.token(), count + 1), new Effect.RunTask<>(new CountTask(count + 1))));
            case TaskDone more -> new Decision<>(Collections.nCopies(more.number(), new Counted()), List.of());
            case Loaded _ -> Decision.empty();
            case Fail _ -> throw new IllegalStateException("stumbled");
        };
    }

    @Override
    public void apply(Event event) {
        switch (event) {
            case Counted _ -> count++;
            case Waits waits -> waiting = waits.token();
        }
    }

    private static Effect<Command, String> reply(long token, int number) {
        return new Effect.Reply<>(token, Integer.toString(number));
    }
}
