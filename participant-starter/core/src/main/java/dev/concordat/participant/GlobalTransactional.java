package dev.concordat.participant;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method, or each public method of a class, in a distributed transaction. The local transactions of this service
 * and of the services that it calls commit together or not at all. Every statement joins, and any exception aborts.
 * In a saga and with {@link Prepare#ON_RETURN}, writes need {@code @Transactional}.
 *
 * <p>Add it beside {@code @Transactional}, and that transaction extends to the services that it calls. It begins no local
 * transaction itself, so without {@code @Transactional} JPA does not save changed entities. A method that only calls other
 * services and should hold no connection declares {@code @Transactional(propagation = SUPPORTS)}.
 *
 * <p>The decision is made when the method returns, and the caller gets the result only after a commit. {@link
 * GlobalTransactionAbortedException} means that nothing was committed. {@link UnknownOutcomeException} means that the
 * commit got no response in time.
 *
 * <p>Like {@code @Transactional}, the annotation works through a proxy. Its advice runs directly outside the local
 * transaction and inside retry, {@code @Async}, cache and security advice.
 *
 * <p>The decision waits for work that was propagated to other threads and for a returned future, whose failure counts
 * as an exception. Methods that return {@code Mono}, {@code Flux} or {@code Callable} are rejected, because that work
 * would run after the decision.
 */
@Documented
@Inherited
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface GlobalTransactional {

    /** A label for logs, and the scope of idempotency keys. Defaults to the class and method name. */
    String name() default "";

    /**
     * A SpEL expression for the business key by which operators find the transaction, such as {@code "#order.id"}. It is evaluated
     * before the method runs, and cut at 100 characters. If it yields null or fails, the transaction runs without a label. The
     * coordinators store it, so leave personal data out. A method that joins or resumes a transaction does not change its label.
     */
    String label() default "";

    /**
     * The time allowed until the decision, as {@code 30s} or {@code PT30S}. Defaults to {@code concordat.timeout}. Like the other
     * durations, it may be a property placeholder, such as <code>${approval.timeout:72h}</code>.
     */
    String timeout() default "";

    /** How to treat an existing global transaction. */
    Propagation propagation() default Propagation.REQUIRED;

    /**
     * Exceptions that abort although {@link #noRollbackFor()} lists a superclass, or although they are checked and follow a
     * saga's {@code suspend()}. All other exceptions abort without being listed.
     */
    Class<? extends Throwable>[] rollbackFor() default {};

    /** Exceptions that do not abort; list them in {@code @Transactional} too. If {@link #rollbackFor()} matches too, the closest superclass wins. */
    Class<? extends Throwable>[] noRollbackFor() default {};

    /**
     * Whether the transaction may commit although a call got no usable response. That call's work is then aborted while
     * the rest commits. A conversation, which is the default, still aborts if another call has
     * left work in an open branch, because the lost call may have written there too. A call that never connected is not lost,
     * and needs no attribute.
     */
    boolean tolerateLostCalls() default false;

    /** When participants prepare. Use {@link Prepare#ON_RETURN} to hold no connection between calls. */
    Prepare prepare() default Prepare.DEFAULT;

    /**
     * Whether the transaction is a saga: after an abort, its {@code @TccBranch} methods are cancelled one at a time, last first. A saga
     * may run for days and be {@linkplain GlobalTransaction#suspend() suspended}. The method can join only another saga.
     * Any exception aborts it, except those in {@link #noRollbackFor()} and a checked one after {@code suspend()}.
     */
    boolean saga() default false;

    /**
     * The id of a suspended saga in which the method runs, as a SpEL expression over its parameters, such as {@code "#trip.sagaId"}.
     * The saga keeps its name and its deadline. If it is not suspended, the call throws {@link SagaNotSuspendedException}, or
     * {@link GlobalTransactionAbortedException} after an abort. Once the method has run for its {@link #timeout()}, by default five
     * minutes, it is presumed dead, and the next attempt to resume undoes its work.
     */
    String resume() default "";

    /** What an exception undoes in a method with {@link #resume()}: the whole saga, or only the work of this call. */
    TurnFailure onFailure() default TurnFailure.ABORT_SAGA;

    /**
     * Exclusive locks to acquire before the method runs, as SpEL expressions over its parameters, such as {@code
     * "'customer:' + #id"}. An expression yields one name or a collection of names. The locks are released when the
     * transaction has finished in every database.
     */
    String[] locks() default {};

    /**
     * The longest wait for the locks, as {@code 5s} or {@code PT5S}, after which Spring's {@code CannotAcquireLockException}
     * is thrown. Defaults to {@code concordat.locks.max-wait}.
     */
    String lockWait() default "";

    /**
     * The longest wait after the decision until all databases show the commit, as {@code 1s} or {@code PT1S}. Defaults
     * to {@code concordat.await-completion}. With {@code 0s} the method returns at the decision, so a read-modify-write
     * right after it can lose an update. Up to 1 s of this time is spent waiting for the after-commit listeners of called
     * services. Ignored if the method joins an existing transaction.
     */
    String awaitCompletion() default "";

    /**
     * The participants whose databases the method reads from one consistent snapshot, which shows each global
     * transaction entirely or not at all. Such a method cannot write.
     */
    String[] snapshot() default {};

    /**
     * The idempotency key, as a SpEL expression over the method's parameters, such as {@code "#request.id"}. Of all
     * calls with one key at most one commits, and a repeated call returns the result of that one. The method must
     * begin its transaction. Keys are stored under {@link #name()}, or else under the method's signature, so set a name
     * that survives refactoring. Each user of Spring Security or of the servlet request has their own keys.
     */
    String idempotencyKey() default "";

    /** Whether all users share the {@link #idempotencyKey()}, so that a second user gets the result of the first. */
    boolean sharedIdempotencyKey() default false;

    /**
     * Whether a method with an {@link #idempotencyKey()} accepts arguments whose state cannot be compared, such as a stream,
     * a callback or a detached entity. A call that differs only in that state counts as a repeat.
     */
    boolean tolerateUncomparedArguments() default false;
}
