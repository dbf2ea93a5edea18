package io.millrace.request;

import io.millrace.model.Promise;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/// Answers the elements of a request whose answers can be far larger than they are, such as groups to describe.
///
/// It answers a window of elements at a time, and reserves memory for their answers before it goes on. When the
/// memory does not come, the remaining elements are refused. The first window is always answered, so a client that
/// repeats the refused elements makes progress. Between the windows, the event loop serves other clients.
///
/// Belongs to the loop of the request.
///
/// @param <E> an element of the request
/// @param <A> its answer
public final class IncrementalAnswer<E, A> {

    /// A number of four bytes with its share of an object, and of the objects from which that was made.
    private static final int HEAP_PER_ENCODED_BYTE = 8;

    private static final int FIRST_WINDOW = 16;
    private static final int MAX_WINDOW = 256;

    /// The window shrinks while its answers are larger than this.
    private static final long WINDOW_BYTES = 2 << 20;

    private final RequestContext context;
    private final List<E> elements;
    private final Function<E, ?> subject;
    private final Function<E, Promise<A>> answer;
    private final Function<E, A> refusal;
    private final ToLongFunction<A> heapBytes;
    private final List<A> answers = new ArrayList<>();
    private final Promise<List<A>> result = new Promise<>();
    private int window = FIRST_WINDOW;

    /// How many answers there were when the loop last served other clients.
    private int lastPause;

    private IncrementalAnswer(
            RequestContext context,
            List<E> elements,
            Function<E, ?> subject,
            Function<E, Promise<A>> answer,
            Function<E, A> refusal,
            ToLongFunction<A> heapBytes) {
        this.context = context;
        this.elements = elements;
        this.subject = subject;
        this.answer = answer;
        this.refusal = refusal;
        this.heapBytes = heapBytes;
    }

    /// The answers in the order of the elements.
    ///
    /// @param subject what an element asks about. A window has no subject twice, so it is smaller than the state
    /// @param refusal an answer with an error that clients retry
    public static <E, A extends Message> Promise<List<A>> of(
            RequestContext context,
            List<E> elements,
            Function<E, ?> subject,
            Function<E, Promise<A>> answer,
            Function<E, A> refusal) {
        return of(
                context,
                elements,
                subject,
                answer,
                refusal,
                part -> (long) HEAP_PER_ENCODED_BYTE * part.size(new ObjectSerializationCache(), context.version()));
    }

    /// The same for answers whose heap size does not follow from their encoding.
    public static <E, A> Promise<List<A>> of(
            RequestContext context,
            List<E> elements,
            Function<E, ?> subject,
            Function<E, Promise<A>> answer,
            Function<E, A> refusal,
            ToLongFunction<A> heapBytes) {
        if (elements.size() <= 1) return Promise.allOf(elements, answer);
        var incremental = new IncrementalAnswer<>(context, elements, subject, answer, refusal, heapBytes);
        incremental.answerWindow();
        return incremental.result;
    }

    private void answerWindow() {
        var subjects = new HashSet<Object>();
        int end = answers.size();
        while (end < elements.size() && subjects.size() < window && subjects.add(subject.apply(elements.get(end))))
            end++;
        Promise.allOf(elements.subList(answers.size(), end), answer).thenAccept(this::onAnswered);
    }

    private void onAnswered(List<A> latest) {
        long bytes = latest.stream().mapToLong(heapBytes).sum();
        window = Math.clamp(latest.size() * WINDOW_BYTES / Math.max(1, bytes), 1, Math.min(2 * window, MAX_WINDOW));
        if (answers.isEmpty()) {
            context.memory().add(bytes);
            keep(latest);
            return;
        }
        context.awaitMemory(bytes).thenAccept(isReserved -> {
            if (isReserved) keep(latest);
            else refuseRest();
        });
    }

    /// Unlike a task, a timer lets the loop read its sockets first. The pause also ends the recursion of
    /// windows that are answered at once.
    private void keep(List<A> latest) {
        answers.addAll(latest);
        if (answers.size() == elements.size()) {
            result.complete(answers);
        } else if (answers.size() - lastPause < MAX_WINDOW) {
            answerWindow();
        } else {
            lastPause = answers.size();
            context.shard().loop().schedule(1, this::answerWindow);
        }
    }

    /// The refusals were paid for when the request was parsed.
    private void refuseRest() {
        for (var element : elements.subList(answers.size(), elements.size())) answers.add(refusal.apply(element));
        result.complete(answers);
    }
}
