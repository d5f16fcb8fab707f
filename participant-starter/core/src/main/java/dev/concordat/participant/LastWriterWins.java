package dev.concordat.participant;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Allows a called service to overwrite a row that another transaction has changed since Hibernate read it.
 *
 * <p>By default, that fails with an optimistic-lock exception even if the entity has no {@code @Version}.
 *
 * <p>On an entity class, the annotation applies to all its rows. On a bean or its method, it applies to the entities
 * that are loaded or flushed on this thread while the method runs. Like {@code @Transactional}, it then works through a proxy.
 */
@Documented
@Inherited
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface LastWriterWins {}
