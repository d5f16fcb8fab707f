package dev.concordat.participant;

import dev.concordat.participant.internal.transaction.context.ExceptionRules;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.DisplayNames;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Options for {@link GlobalTransactionTemplate}, equivalent to the attributes of {@link GlobalTransactional}. Derive
 * options from {@link #DEFAULTS} or other options with the {@code with} methods. Immutable.
 */
public final class GlobalTransactionOptions {

    /** The default options. */
    public static final GlobalTransactionOptions DEFAULTS = new GlobalTransactionOptions(new Values());

    private static final int MAX_KEY_LENGTH = 255;

    private final Values values;

    private GlobalTransactionOptions(Values values) {
        this.values = values;
    }

    /** Returns the name for logs and metrics, which is also the scope of idempotency keys, or null. */
    public @Nullable String name() {
        return values.name;
    }

    /** Returns the business key by which operators find the transaction, or null. */
    public @Nullable String label() {
        return values.label;
    }

    /** Returns the time allowed until the decision, or null for {@code concordat.timeout}. */
    public @Nullable Duration timeout() {
        return values.timeout;
    }

    /** Returns how to treat an existing global transaction. */
    public Propagation propagation() {
        return values.propagation;
    }

    /** Returns the exceptions that abort, in addition to the defaults of {@link GlobalTransactional#rollbackFor()}. */
    public List<Class<? extends Throwable>> rollbackFor() {
        return values.rollbackFor;
    }

    /** Returns the exceptions that do not abort; the closest match wins. */
    public List<Class<? extends Throwable>> noRollbackFor() {
        return values.noRollbackFor;
    }

    /** Returns whether to commit although a call got no usable response. */
    public boolean tolerateLostCalls() {
        return values.tolerateLostCalls;
    }

    /** Returns when participants prepare. */
    public Prepare prepare() {
        return values.prepare;
    }

    /** Returns the names of the locks to acquire before the work runs. */
    public List<String> locks() {
        return values.locks;
    }

    /** Returns the longest wait for the locks, or null for {@code concordat.locks.max-wait}. */
    public @Nullable Duration lockWait() {
        return values.lockWait;
    }

    /** Returns the longest wait until all databases show the commit, or null for {@code concordat.await-completion}. */
    public @Nullable Duration awaitCompletion() {
        return values.awaitCompletion;
    }

    /** Returns the participants to read from one consistent snapshot; empty for a transaction that may write. */
    public List<String> snapshot() {
        return values.snapshot;
    }

    /** Returns the key of which at most one transaction commits, or null. */
    public @Nullable String idempotencyKey() {
        return values.idempotencyKey;
    }

    /** Returns the values that must be equal in all calls with the idempotency key. */
    public List<@Nullable Object> idempotencyArguments() {
        return values.idempotencyArguments;
    }

    /** Returns whether all users share the idempotency key. */
    public boolean sharedIdempotencyKey() {
        return values.sharedIdempotencyKey;
    }

    /** Returns whether the idempotency key's arguments may have state that cannot be compared. */
    public boolean tolerateUncomparedArguments() {
        return values.tolerateUncomparedArguments;
    }

    /** Returns whether the TCC branches are steps that an abort cancels last first. */
    public boolean saga() {
        return values.saga;
    }

    /** Returns the suspended saga in which the work runs, or null. */
    public @Nullable TransactionId resume() {
        return values.resume;
    }

    /** Returns what a failure undoes in a resumed saga. */
    public TurnFailure onFailure() {
        return values.onFailure;
    }

    /** Returns a copy with the given name, or without one. */
    public GlobalTransactionOptions withName(@Nullable String newName) {
        return with(copy -> copy.name = newName);
    }

    /** Returns a copy with the given {@linkplain GlobalTransactional#label() business key}, which is a value, not an expression. */
    public GlobalTransactionOptions withLabel(@Nullable String newLabel) {
        return with(copy -> copy.label = DisplayNames.label(newLabel));
    }

    /** Returns a copy with the given timeout; null selects {@code concordat.timeout}. */
    public GlobalTransactionOptions withTimeout(@Nullable Duration newTimeout) {
        if (newTimeout != null && (newTimeout.isNegative() || newTimeout.isZero())) {
            throw new IllegalArgumentException("the timeout of a global transaction must be positive");
        }
        return with(copy -> copy.timeout = newTimeout);
    }

    /** Returns a copy with the given propagation mode. */
    public GlobalTransactionOptions withPropagation(Propagation newPropagation) {
        return with(copy -> copy.propagation = newPropagation);
    }

    /** Returns a copy with the given exceptions that abort, and that do not. */
    public GlobalTransactionOptions withRollbackRules(
            List<Class<? extends Throwable>> newRollbackFor, List<Class<? extends Throwable>> newNoRollbackFor) {
        return with(copy -> {
            copy.rollbackFor = List.copyOf(newRollbackFor);
            copy.noRollbackFor = List.copyOf(newNoRollbackFor);
        });
    }

    /** Returns a copy that commits, or does not, although a call got no usable response. */
    public GlobalTransactionOptions withTolerateLostCalls(boolean tolerate) {
        return with(copy -> copy.tolerateLostCalls = tolerate);
    }

    /** Returns a copy with the given prepare mode. */
    public GlobalTransactionOptions withPrepare(Prepare newPrepare) {
        return with(copy -> copy.prepare = newPrepare);
    }

    /** Returns a copy that acquires these locks. They are names, not expressions. */
    public GlobalTransactionOptions withLocks(String... names) {
        return with(copy -> copy.locks = List.of(names));
    }

    /** Returns a copy with the given longest wait for its locks; null selects {@code concordat.locks.max-wait}. */
    public GlobalTransactionOptions withLockWait(@Nullable Duration newLockWait) {
        if (newLockWait != null && newLockWait.isNegative()) {
            throw new IllegalArgumentException("the wait for locks must not be negative");
        }
        return with(copy -> copy.lockWait = newLockWait);
    }

    /** Returns a copy with the given longest wait for all databases to show the commit; zero returns at the decision. */
    public GlobalTransactionOptions withAwaitCompletion(Duration newAwaitCompletion) {
        if (newAwaitCompletion.isNegative()) {
            throw new IllegalArgumentException(
                    "awaitCompletion must not be negative; use 0s to return at the decision");
        }
        return with(copy -> copy.awaitCompletion = newAwaitCompletion);
    }

    /** Returns a copy that reads the databases of these participants from one consistent snapshot. */
    public GlobalTransactionOptions withSnapshot(String... participants) {
        if (participants.length == 0) {
            throw new IllegalArgumentException("a snapshot needs the name of at least one participant");
        }
        return with(copy -> copy.snapshot = List.of(participants));
    }

    /**
     * Returns a copy with the given idempotency key, which is a value, not an expression. All transactions with the
     * same {@link #name()} share their keys. Without a name, a key that another callback has used is rejected.
     *
     * @throws InvalidIdempotencyKeyException if the key is null, blank or longer than 255 characters
     */
    public GlobalTransactionOptions withIdempotencyKey(String key) {
        return withIdempotencyKey(key, new Object[0]);
    }

    /** Like {@link #withIdempotencyKey(String)}, and rejects a repeated call whose {@code arguments} differ. */
    public GlobalTransactionOptions withIdempotencyKey(String key, @Nullable Object... arguments) {
        return with(copy -> {
            copy.idempotencyKey = requireValidKey(key);
            copy.idempotencyArguments =
                    Collections.<@Nullable Object>unmodifiableList(Arrays.<@Nullable Object>asList(arguments.clone()));
        });
    }

    /** Returns a copy whose idempotency key is, or is not, {@linkplain GlobalTransactional#sharedIdempotencyKey() shared by all users}. */
    public GlobalTransactionOptions withSharedIdempotencyKey(boolean shared) {
        return with(copy -> copy.sharedIdempotencyKey = shared);
    }

    /** Returns a copy that accepts, or rejects, {@linkplain GlobalTransactional#tolerateUncomparedArguments() arguments that cannot be compared}. */
    public GlobalTransactionOptions withTolerateUncomparedArguments(boolean tolerate) {
        return with(copy -> copy.tolerateUncomparedArguments = tolerate);
    }

    /** Returns a copy that begins a {@linkplain GlobalTransactional#saga() saga}. */
    public GlobalTransactionOptions withSaga() {
        return with(copy -> copy.saga = true);
    }

    /** Returns a copy that {@linkplain GlobalTransactional#resume() resumes} the suspended saga with this id. */
    public GlobalTransactionOptions withResume(TransactionId id) {
        Objects.requireNonNull(id, "the id of the saga to resume is null");
        return with(copy -> {
            copy.saga = true;
            copy.resume = id;
        });
    }

    /** Returns a copy whose {@linkplain GlobalTransactional#onFailure() failure} undoes this much of the saga that it resumes. */
    public GlobalTransactionOptions withOnFailure(TurnFailure newOnFailure) {
        return with(copy -> copy.onFailure = newOnFailure);
    }

    private GlobalTransactionOptions with(Consumer<Values> change) {
        Values copy = values.copy();
        change.accept(copy);
        return new GlobalTransactionOptions(copy);
    }

    private static String requireValidKey(@Nullable String key) {
        if (key != null && !key.isBlank() && key.length() <= MAX_KEY_LENGTH) {
            return key;
        }
        String problem = key == null ? "null" : key.isBlank() ? "empty or blank" : "too long";
        throw new InvalidIdempotencyKeyException(
                "The idempotency key is " + problem + ". Use an id of the request with 1 to " + MAX_KEY_LENGTH
                        + " characters, such as a UUID",
                null);
    }

    /**
     * Returns whether these options make the exception abort the transaction. The rule for the closest superclass
     * applies; without a matching rule, unchecked exceptions abort, and in a saga checked ones too. An {@code
     * ExecutionException} also aborts if its cause does, unless a rule names it. A running transaction also
     * aborts on the checked exceptions that no rule matches.
     */
    public boolean abortsOn(Throwable thrown) {
        ExceptionRules rules = new ExceptionRules(values.rollbackFor, values.noRollbackFor);
        return rules.withTaskFailures(thrown, wrapper -> false).stream()
                .anyMatch(failure -> rules.abortsOn(failure, checked -> saga()));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GlobalTransactionOptions options
                && values.asList().equals(options.values.asList());
    }

    @Override
    public int hashCode() {
        return values.asList().hashCode();
    }

    /** Omits the idempotency key and its arguments, which may be confidential. */
    @Override
    public String toString() {
        return "GlobalTransactionOptions[name=" + name() + ", label=" + label() + ", timeout=" + timeout()
                + ", propagation=" + propagation()
                + ", rollbackFor=" + rollbackFor() + ", noRollbackFor=" + noRollbackFor() + ", tolerateLostCalls="
                + tolerateLostCalls() + ", prepare=" + prepare() + ", locks=" + locks() + ", lockWait=" + lockWait()
                + ", awaitCompletion=" + awaitCompletion() + ", snapshot=" + snapshot() + ", idempotencyKey="
                + (idempotencyKey() == null ? null : "(set)") + ", sharedIdempotencyKey=" + sharedIdempotencyKey()
                + ", tolerateUncomparedArguments=" + tolerateUncomparedArguments() + ", saga=" + saga() + ", resume="
                + resume() + ", onFailure=" + onFailure() + "]";
    }

    /** The options' state. It changes only before the constructor gets it, whose final field publishes it safely. */
    private static final class Values {

        private @Nullable String name;
        private @Nullable String label;
        private @Nullable Duration timeout;
        private Propagation propagation = Propagation.REQUIRED;
        private List<Class<? extends Throwable>> rollbackFor = List.of();
        private List<Class<? extends Throwable>> noRollbackFor = List.of();
        private boolean tolerateLostCalls;
        private Prepare prepare = Prepare.DEFAULT;
        private List<String> locks = List.of();
        private @Nullable Duration lockWait;
        private @Nullable Duration awaitCompletion;
        private List<String> snapshot = List.of();
        private @Nullable String idempotencyKey;
        private List<@Nullable Object> idempotencyArguments = List.of();
        private boolean sharedIdempotencyKey;
        private boolean tolerateUncomparedArguments;
        private boolean saga;
        private @Nullable TransactionId resume;
        private TurnFailure onFailure = TurnFailure.ABORT_SAGA;

        Values copy() {
            Values copy = new Values();
            copy.name = name;
            copy.label = label;
            copy.timeout = timeout;
            copy.propagation = propagation;
            copy.rollbackFor = rollbackFor;
            copy.noRollbackFor = noRollbackFor;
            copy.tolerateLostCalls = tolerateLostCalls;
            copy.prepare = prepare;
            copy.locks = locks;
            copy.lockWait = lockWait;
            copy.awaitCompletion = awaitCompletion;
            copy.snapshot = snapshot;
            copy.idempotencyKey = idempotencyKey;
            copy.idempotencyArguments = idempotencyArguments;
            copy.sharedIdempotencyKey = sharedIdempotencyKey;
            copy.tolerateUncomparedArguments = tolerateUncomparedArguments;
            copy.saga = saga;
            copy.resume = resume;
            copy.onFailure = onFailure;
            return copy;
        }

        List<@Nullable Object> asList() {
            return Arrays.<@Nullable Object>asList(
                    name,
                    label,
                    timeout,
                    propagation,
                    rollbackFor,
                    noRollbackFor,
                    tolerateLostCalls,
                    prepare,
                    locks,
                    lockWait,
                    awaitCompletion,
                    snapshot,
                    idempotencyKey,
                    idempotencyArguments,
                    sharedIdempotencyKey,
                    tolerateUncomparedArguments,
                    saga,
                    resume,
                    onFailure);
        }
    }
}
