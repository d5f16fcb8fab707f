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

    /** Part of the sentence about a call that was sent and not answered, here or at a called service. */
    public static final String NO_RESPONSE = "got no response";

    private record Note(String sentence, @Nullable Object request) {}

    private final AtomicReference<@Nullable Note> last = new AtomicReference<>();

    private volatile @Nullable String lockWaits;

    /** Whether the last failure is a call without a response, and its cause has not been looked up. */
    public boolean hasUnexplainedSilence() {
        return lockWaits == null
                && last().filter(failure -> failure.contains(NO_RESPONSE)).isPresent();
    }

    /** Records the locks for which the transaction's calls wait; empty if there are none. */
    public void setLockWaits(String sentence) {
        lockWaits = sentence;
    }

    /** Returns the text, followed by the recorded lock waits. */
    public String withLockWaits(String text) {
        return text + lockWaits().map(waits -> "; " + waits).orElse("");
    }

    public Optional<String> lockWaits() {
        return Optional.ofNullable(lockWaits).filter(waits -> !waits.isEmpty());
    }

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
        return withLockWaits(
                thrown == null
                                || sentence.contains(
                                        " threw " + thrown.getClass().getName())
                        ? text
                        : text + ", and the method threw " + thrown.getClass().getName());
    }
}
