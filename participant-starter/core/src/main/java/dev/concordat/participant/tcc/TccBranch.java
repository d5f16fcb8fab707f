package dev.concordat.participant.tcc;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a bean's method the try of a try-confirm-cancel (TCC) branch. In a global transaction the method runs in a new local
 * transaction, which commits immediately together with a record of the call. The confirm handler runs after a global commit, and the
 * cancel handler after an abort, at any instance of the service. Any exception rolls the try back.
 *
 * <p>Handlers are methods of the same bean, of any visibility, and are called without its proxy. They take the try's parameters,
 * optionally followed by its result; both are stored as JSON as the try left them, and a value that JSON would change
 * rejects the try. Handlers have the try's Hibernate tenant, and its thread locals that are registered with Micrometer.
 * Each handler runs in a local transaction that also closes the record, so
 * its database effects happen exactly once. A handler that throws is retried until it succeeds. There is no isolation, and the
 * handlers of different branches run in no particular order, except for the cancels of a saga.
 *
 * <p>Outside a global transaction, confirm runs directly after the try, and nothing is recorded.
 */
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface TccBranch {

    /**
     * The name under which the call is recorded: up to 100 letters, digits and {@code -_.}, unique in the service. It must not change
     * while branches are open.
     */
    String name();

    /** The name of the method that completes the work. Without one, the try is final unless it is cancelled. */
    String confirm() default "";

    /** The name of the method that undoes the work. */
    String cancel();

    /**
     * Whether the try has effects outside the database. The record then commits first, and the try runs outside the global
     * transaction. Cancel runs at least once even if the try failed or never began, and then gets null for the result. Use {@link
     * TccContext#idempotencyKey()} in all three methods.
     */
    boolean external() default false;

    /**
     * The keys of registered thread locals that the handlers do not need, and that are not stored. Any other one whose value cannot be
     * stored rejects the try.
     */
    String[] omitThreadLocals() default {};
}
