package dev.concordat.participant;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Allows a transaction to overwrite or delete a row that another transaction has changed since this one read it.
 *
 * <p>By default, that statement fails with SQLSTATE 40001, or with an optimistic-lock exception under Hibernate.
 *
 * <p>On a JPA entity class, the annotation applies to all its rows. On a bean or its method, it applies to the rows that are read or
 * written on this thread while the method runs. Like {@code @Transactional}, it then works through a proxy.
 */
@Documented
@Inherited
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface LastWriterWins {}
