package dev.concordat.participant;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Allows the global transaction to commit without local transactions that roll back on this thread while the method
 * runs.
 *
 * <p>By default, a local rollback whose exception is caught fails the global commit, because part of the work would be
 * missing. A later successful attempt of the same transactional method counts as a retry, and read-only transactions
 * are ignored.
 *
 * <p>Like {@code @Transactional}, the annotation works through a proxy. Put it on the transactional method or on a
 * caller. {@link GlobalTransactionContext#toleratingRollback} is the programmatic equivalent.
 */
@Documented
@Inherited
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface ToleratesRollback {}
