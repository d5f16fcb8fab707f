package dev.concordat.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs the global transactions of a {@code @SpringBootTest} against an in-memory coordinator. The databases are real
 * and must be able to prepare transactions. Inject a {@link ConcordatTester} to script faults and to call the
 * application as a branch.
 *
 * <p>A test fails if it leaves a branch unfinished or a message unpublished, and the kit cleans up before the next test. Tests that
 * share an application context must not run concurrently.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
public @interface ConcordatTest {

    /**
     * Whether a response without the {@code Concordat-Branches} header counts as that of a participant without
     * branches, so that plain HTTP stubs can stand in for other services. If false, such a response aborts the
     * transaction, as it does in production.
     */
    boolean stubbedCallees() default true;

    /**
     * Whether the messages of the outbox are only recorded, so that the test needs no broker. Sends outside
     * global transactions are not affected.
     */
    boolean stubbedBrokers() default false;
}
