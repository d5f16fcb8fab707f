package dev.concordat.participant;

import dev.concordat.participant.internal.detection.ConstructorUse;
import dev.concordat.participant.internal.detection.OptionCopies;
import dev.concordat.participant.internal.transaction.context.ExceptionRules;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Options for {@link GlobalTransactionTemplate}, equivalent to the attributes of {@link GlobalTransactional}. Derive
 * options from {@link #DEFAULTS} or other options with the {@code with} methods. The deprecated constructors have no
 * parameter for some options, such as the idempotency key, and keep them only in a copy that gets the original's own
 * lists. The template therefore logs a warning for all options from a constructor, and rejects them in strict mode.
 *
 * @param name a label for logs and the scope of idempotency keys, or null
 * @param timeout the time allowed until the decision, or null for {@code concordat.timeout}
 * @param propagation how to treat an existing global transaction
 * @param rollbackFor exceptions that abort, in addition to {@link RuntimeException}, {@link Error}, those on which the
 *     application's {@code @Transactional} rolls back, and an {@code ExecutionException} whose cause aborts. In a saga
 *     and with {@code concordat.single-transaction}, all exceptions abort.
 * @param noRollbackFor exceptions that do not abort; the closest match wins
 * @param tolerateLostCalls whether to commit although a call got no usable response
 * @param prepare when participants prepare
 * @param locks the names of the locks to acquire before the work runs
 * @param lockWait the longest wait for them, or null for {@code concordat.locks.max-wait}
 */
public record GlobalTransactionOptions(
        @Nullable String name,
        @Nullable Duration timeout,
        Propagation propagation,
        List<Class<? extends Throwable>> rollbackFor,
        List<Class<? extends Throwable>> noRollbackFor,
        boolean tolerateLostCalls,
        Prepare prepare,
        List<String> locks,
        @Nullable Duration lockWait) {

    private static final int MAX_KEY_LENGTH = 255;

    // The short constructors pass these as the locks. They are compared by identity.
    private static final List<String> LOCKS_OMITTED = new ArrayList<>();
    private static final List<String> PREPARE_OMITTED = new ArrayList<>();

    /** The default options. */
    public static final GlobalTransactionOptions DEFAULTS = new GlobalTransactionOptions(
            null,
            null,
            Propagation.REQUIRED,
            List.of(),
            ExtraOptions.DEFAULTS.attachTo(List.of(), ConstructorUse.NONE),
            false);

    /**
     * Creates options with {@link Prepare#DEFAULT}, unless they are a copy.
     *
     * @deprecated A copy can lose options. Use the {@code with} methods of {@link #DEFAULTS} or of the original.
     */
    @Deprecated
    public GlobalTransactionOptions(
            @Nullable String name,
            @Nullable Duration timeout,
            Propagation propagation,
            List<Class<? extends Throwable>> rollbackFor,
            List<Class<? extends Throwable>> noRollbackFor,
            boolean tolerateLostCalls) {
        this(
                name,
                timeout,
                propagation,
                rollbackFor,
                noRollbackFor,
                tolerateLostCalls,
                Prepare.DEFAULT,
                PREPARE_OMITTED,
                null);
    }

    /**
     * Creates options without locks, unless they are a copy.
     *
     * @deprecated A copy can lose options. Use the {@code with} methods of {@link #DEFAULTS} or of the original.
     */
    @Deprecated
    public GlobalTransactionOptions(
            @Nullable String name,
            @Nullable Duration timeout,
            Propagation propagation,
            List<Class<? extends Throwable>> rollbackFor,
            List<Class<? extends Throwable>> noRollbackFor,
            boolean tolerateLostCalls,
            Prepare prepare) {
        this(name, timeout, propagation, rollbackFor, noRollbackFor, tolerateLostCalls, prepare, LOCKS_OMITTED, null);
    }

    /**
     * Creates options without an idempotency key, saga, snapshot or {@code awaitCompletion}, unless they are a copy.
     *
     * @deprecated A copy can lose options. Use the {@code with} methods of {@link #DEFAULTS} or of the original.
     */
    @Deprecated
    @SuppressWarnings("ReferenceEquality")
    public GlobalTransactionOptions {
        if (lockWait != null && lockWait.isNegative()) {
            throw new IllegalArgumentException("the wait for locks must not be negative");
        }
        if (!(noRollbackFor instanceof ExtraOptions.Carrier)) {
            boolean omitted = locks == LOCKS_OMITTED || locks == PREPARE_OMITTED;
            OptionCopies.Result copy = OptionCopies.inspect(
                    name, propagation, rollbackFor, noRollbackFor, omitted ? null : locks, locks != PREPARE_OMITTED);
            GlobalTransactionOptions original = (GlobalTransactionOptions) copy.original();
            ExtraOptions extra = original == null ? ExtraOptions.DEFAULTS : original.extra();
            noRollbackFor = extra.attachTo(noRollbackFor, copy.use());
            if (original != null && omitted) {
                prepare = locks == PREPARE_OMITTED ? original.prepare : prepare;
                locks = original.locks;
                lockWait = original.lockWait;
            }
        }
        name = OptionCopies.distinctName(name);
        locks = List.copyOf(locks);
        if (timeout != null && (timeout.isNegative() || timeout.isZero())) {
            throw new IllegalArgumentException("the timeout of a global transaction must be positive");
        }
        rollbackFor = List.copyOf(rollbackFor);
        ((ExtraOptions.Carrier<?>) noRollbackFor).constructorUse.attachTo(this);
    }

    /** Returns the label for logs and the scope of idempotency keys, or null. */
    @Override
    public @Nullable String name() {
        return name == null || !hasLosableOptions() ? name : OptionCopies.expose(name, asOriginal());
    }

    /** Returns the exceptions that do not abort. */
    @Override
    public List<Class<? extends Throwable>> noRollbackFor() {
        return expose(noRollbackFor);
    }

    /** Returns the exceptions that abort, in addition to the defaults of {@link GlobalTransactional#rollbackFor()}. */
    @Override
    public List<Class<? extends Throwable>> rollbackFor() {
        return expose(rollbackFor);
    }

    /** Returns the names of the locks to acquire before the work runs. */
    @Override
    public List<String> locks() {
        return expose(locks);
    }

    /** Returns the longest wait until all databases show the commit, or null for {@code concordat.await-completion}. */
    public @Nullable Duration awaitCompletion() {
        return extra().awaitCompletion();
    }

    /** Returns the participants to read from one consistent snapshot; empty for a transaction that may write. */
    public List<String> snapshot() {
        return extra().snapshot();
    }

    /** Returns the key of which at most one transaction commits, or null. */
    public @Nullable String idempotencyKey() {
        return extra().idempotencyKey();
    }

    /** Returns the values that must be equal in all calls with the idempotency key. */
    public List<@Nullable Object> idempotencyArguments() {
        return extra().idempotencyArguments();
    }

    /** Returns whether the TCC branches are steps that an abort cancels last first. */
    public boolean saga() {
        return extra().saga();
    }

    /** Returns the suspended saga in which the work runs, or null. */
    public @Nullable TransactionId resume() {
        return extra().resume();
    }

    /** Returns a copy with the given name. */
    public GlobalTransactionOptions withName(String newName) {
        return new GlobalTransactionOptions(
                newName, timeout, propagation, rollbackFor, noRollbackFor, tolerateLostCalls, prepare, locks, lockWait);
    }

    /** Returns a copy with the given timeout. */
    public GlobalTransactionOptions withTimeout(Duration newTimeout) {
        return new GlobalTransactionOptions(
                name, newTimeout, propagation, rollbackFor, noRollbackFor, tolerateLostCalls, prepare, locks, lockWait);
    }

    /** Returns a copy with the given propagation mode. */
    public GlobalTransactionOptions withPropagation(Propagation newPropagation) {
        return new GlobalTransactionOptions(
                name, timeout, newPropagation, rollbackFor, noRollbackFor, tolerateLostCalls, prepare, locks, lockWait);
    }

    /** Returns a copy with the given exceptions that abort, and that do not. */
    public GlobalTransactionOptions withRollbackRules(
            List<Class<? extends Throwable>> newRollbackFor, List<Class<? extends Throwable>> newNoRollbackFor) {
        List<Class<? extends Throwable>> carrier = extra().attachTo(newNoRollbackFor, constructorUse());
        return new GlobalTransactionOptions(
                name, timeout, propagation, newRollbackFor, carrier, tolerateLostCalls, prepare, locks, lockWait);
    }

    /** Returns a copy that commits, or does not, although a call got no usable response. */
    public GlobalTransactionOptions withTolerateLostCalls(boolean tolerate) {
        return new GlobalTransactionOptions(
                name, timeout, propagation, rollbackFor, noRollbackFor, tolerate, prepare, locks, lockWait);
    }

    /** Returns a copy with the given prepare mode. */
    public GlobalTransactionOptions withPrepare(Prepare newPrepare) {
        List<Class<? extends Throwable>> carrier =
                extra().attachTo(noRollbackFor, constructorUse().without(ConstructorUse.PREPARE));
        return new GlobalTransactionOptions(
                name, timeout, propagation, rollbackFor, carrier, tolerateLostCalls, newPrepare, locks, lockWait);
    }

    /** Returns a copy that acquires these locks. They are names, not expressions. */
    public GlobalTransactionOptions withLocks(String... names) {
        return with(extra(), List.of(names), ConstructorUse.LOCKS);
    }

    /** Returns a copy with the given longest wait for its locks. */
    public GlobalTransactionOptions withLockWait(Duration newLockWait) {
        return new GlobalTransactionOptions(
                name, timeout, propagation, rollbackFor, noRollbackFor, tolerateLostCalls, prepare, locks, newLockWait);
    }

    /** Returns a copy with the given longest wait for all databases to show the commit; zero returns at the decision. */
    public GlobalTransactionOptions withAwaitCompletion(Duration newAwaitCompletion) {
        if (newAwaitCompletion.isNegative()) {
            throw new IllegalArgumentException(
                    "awaitCompletion must not be negative; use 0s to return at the decision");
        }
        return with(new ExtraOptions(
                newAwaitCompletion, snapshot(), idempotencyKey(), idempotencyArguments(), saga(), resume()));
    }

    /** Returns a copy that reads the databases of these participants from one consistent snapshot. */
    public GlobalTransactionOptions withSnapshot(String... participants) {
        if (participants.length == 0) {
            throw new IllegalArgumentException("a snapshot needs the name of at least one participant");
        }
        return with(new ExtraOptions(
                awaitCompletion(), List.of(participants), idempotencyKey(), idempotencyArguments(), saga(), resume()));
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
        return with(new ExtraOptions(
                awaitCompletion(), snapshot(), requireValidKey(key), Arrays.asList(arguments), saga(), resume()));
    }

    /** Returns a copy that begins a {@linkplain GlobalTransactional#saga() saga}. */
    public GlobalTransactionOptions withSaga() {
        return asSaga(resume());
    }

    /** Returns a copy that {@linkplain GlobalTransactional#resume() resumes} the suspended saga with this id. */
    public GlobalTransactionOptions withResume(TransactionId id) {
        return asSaga(Objects.requireNonNull(id, "the id of the saga to resume is null"));
    }

    private GlobalTransactionOptions asSaga(@Nullable TransactionId id) {
        return with(
                new ExtraOptions(awaitCompletion(), snapshot(), idempotencyKey(), idempotencyArguments(), true, id));
    }

    private GlobalTransactionOptions with(ExtraOptions extra) {
        return with(extra, locks, extra.names());
    }

    private GlobalTransactionOptions with(ExtraOptions extra, List<String> newLocks, List<String> setAgain) {
        List<Class<? extends Throwable>> carrier =
                extra.attachTo(noRollbackFor, constructorUse().without(setAgain));
        return new GlobalTransactionOptions(
                name, timeout, propagation, rollbackFor, carrier, tolerateLostCalls, prepare, newLocks, lockWait);
    }

    private ExtraOptions extra() {
        return ExtraOptions.of(noRollbackFor);
    }

    private ConstructorUse constructorUse() {
        return ((ExtraOptions.Carrier<?>) noRollbackFor).constructorUse;
    }

    private OptionCopies.Original asOriginal() {
        List<String> losable = Stream.of(
                        extra().names(),
                        constructorUse().dropped(),
                        locks.isEmpty() ? locks : ConstructorUse.LOCKS,
                        prepare == Prepare.DEFAULT ? List.<String>of() : ConstructorUse.PREPARE)
                .flatMap(List::stream)
                .toList();
        return new OptionCopies.Original(this, name, propagation, losable, constructorUse());
    }

    /** Whether a copy through a constructor could lose an option. */
    private boolean hasLosableOptions() {
        return !extra().equals(ExtraOptions.DEFAULTS)
                || !constructorUse().dropped().isEmpty()
                || !locks.isEmpty()
                || prepare != Prepare.DEFAULT;
    }

    private <E> List<E> expose(List<E> list) {
        return hasLosableOptions() || lockWait != null ? OptionCopies.expose(list, asOriginal()) : List.copyOf(list);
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
     * ExecutionException} also aborts if its cause does, unless a rule names it. The application's transaction
     * configuration and {@code concordat.single-transaction} can make further checked exceptions abort.
     */
    public boolean abortsOn(Throwable thrown) {
        ExceptionRules rules = new ExceptionRules(rollbackFor, noRollbackFor);
        return rules.withTaskFailures(thrown, wrapper -> false).stream()
                .anyMatch(failure -> rules.abortsOn(failure, checked -> saga()));
    }
}
