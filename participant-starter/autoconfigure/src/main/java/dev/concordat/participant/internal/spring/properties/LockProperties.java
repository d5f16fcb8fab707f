package dev.concordat.participant.internal.spring.properties;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of distributed locks.
 *
 * @param maxWait Maximum time that a transaction waits for its locks, unless the annotation or the call sets another.
 * @param ttl Time after which a lock of the LockRegistry ends if its holder stops renewing it.
 * @param schedulerScope Scope of ShedLock's lock names: shared by all services, or per service.
 */
@ConfigurationProperties("concordat.locks")
public record LockProperties(
        @DefaultValue("10s") Duration maxWait,
        @DefaultValue("30s") Duration ttl,
        @DefaultValue("service") SchedulerScope schedulerScope) {

    public enum SchedulerScope {
        SHARED,
        SERVICE
    }
}
