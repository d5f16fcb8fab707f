package dev.concordat.participant.internal.transaction.context;

import dev.concordat.participant.internal.transaction.branch.AbortCause;
import dev.concordat.participant.internal.transaction.branch.AbortCode;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the last call or statement that failed in a scope, and explains an abort with it. No text here may hold a path,
 * a query, a body or an exception's message, because coordinators store it. Thread-safe.
 */
public final class FailureNotes {

    private record Note(String sentence, @Nullable Object request) {}

    private final AtomicReference<@Nullable Note> last = new AtomicReference<>();

    public void record(String sentence) {
        last.set(new Note(sentence, null));
    }

    /** Records the failure of a request, which {@link #onSuccess} of an equal one removes. */
    public void record(String sentence, Object request) {
        last.set(new Note(sentence, request));
    }

    public void onSuccess(Object request) {
        Note note = last.get();
        if (note != null && request.equals(note.request())) {
            last.compareAndSet(note, null);
        }
    }

    public Optional<String> last() {
        return Optional.ofNullable(last.get()).map(Note::sentence);
    }

    /** Describes an exception that {@code subject}, such as "the method", has thrown. */
    public String describe(String subject, Throwable thrown) {
        return subject + " threw " + thrown.getClass().getName()
                + last().map(failure -> " after " + failure).orElse("");
    }

    /** Explains an abort; {@code thrown} is the exception of the initiator's method, if any. */
    public String explain(AbortCause cause, @Nullable Throwable thrown) {
        String sentence = cause.sentence();
        if (cause.is(AbortCode.DEADLOCK)) {
            return sentence;
        }
        String text = sentence
                + last().filter(failure -> !sentence.contains(failure))
                        .map(failure -> " (last failure: " + failure + ")")
                        .orElse("");
        return thrown == null || sentence.contains(" threw " + thrown.getClass().getName())
                ? text
                : text + ", and the method threw " + thrown.getClass().getName();
    }
}
