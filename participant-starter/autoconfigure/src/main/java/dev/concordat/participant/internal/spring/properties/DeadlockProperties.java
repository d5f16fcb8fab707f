package dev.concordat.participant.internal.spring.properties;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * Deadlock detection in MySQL and MariaDB. In PostgreSQL it is always on.
 *
 * @param mysqlDeadlockDetection Whether to report lock waits in MySQL and MariaDB, so that a deadlock ends before the lock
 *     timeout. Needs the PROCESS privilege, and on MySQL also SELECT on performance_schema.data_lock_waits. The queries can
 *     stall MySQL before 8.0.40, 8.4.3 and 9.1, so there it is on only if you set it to true yourself.
 */
@ConfigurationProperties("concordat.participant")
public record DeadlockProperties(@DefaultValue("true") boolean mysqlDeadlockDetection) {

    private static final String NAME = "concordat.participant.mysql-deadlock-detection";

    /** Whether the property is true, also by default. */
    public static boolean isSet(Environment environment) {
        return Binder.get(environment).bind(NAME, Boolean.class).orElseGet(() -> true);
    }

    /** Whether the application itself has set the property to true. */
    public static boolean isSetExplicitly(Environment environment) {
        return Binder.get(environment).bind(NAME, Boolean.class).orElseGet(() -> false);
    }
}
