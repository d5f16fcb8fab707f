package dev.concordat.verification.width.app;

import org.springframework.context.ApplicationEventPublisher;
import org.springframework.transaction.event.TransactionalEventListener;

/** Publishes events to an after-commit listener. */
class Events {

    private final ApplicationEventPublisher publisher;
    private final Services.Pending pending;

    record Happened(String payload) {}

    Events(ApplicationEventPublisher publisher, Services.Pending pending) {
        this.publisher = publisher;
        this.pending = pending;
    }

    public void publish(int characters) {
        pending.count.incrementAndGet();
        publisher.publishEvent(new Happened("x".repeat(characters)));
    }

    @TransactionalEventListener
    public void afterCommit(Happened event) {
        pending.count.decrementAndGet();
    }
}
