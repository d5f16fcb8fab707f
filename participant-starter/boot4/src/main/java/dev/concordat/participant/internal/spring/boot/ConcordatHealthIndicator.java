package dev.concordat.participant.internal.spring.boot;

import dev.concordat.participant.internal.spring.health.ParticipantHealth;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Adapts {@link ParticipantHealth} to the health API of Spring Boot 4. */
public final class ConcordatHealthIndicator extends AbstractHealthIndicator {

    private final ParticipantHealth health;

    public ConcordatHealthIndicator(ParticipantHealth health) {
        super("Could not check the database");
        this.health = health;
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        ParticipantHealth.Report report = health.check();
        builder.status(report.up() ? Status.UP : Status.DOWN).withDetails(report.details());
    }
}
