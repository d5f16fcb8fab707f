package dev.concordat.verification.soak;

import jakarta.persistence.EntityManager;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A JPA service that each purchase calls twice. It runs as a process. */
@EnableAutoConfiguration
@RestController
@Import(OrderEvents.class)
public class StockService {

    private final EntityManager entities;
    private final OrderEvents events;

    StockService(EntityManager entities, OrderEvents events) {
        this.entities = entities;
        this.events = events;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(StockService.class, arguments);
    }

    @PostMapping("/reserve")
    @Transactional
    public void reserve(String order) {
        Reservation reservation = new Reservation();
        reservation.orderId = order;
        reservation.quantity = 1;
        entities.persist(reservation);
        events.publish(order);
    }

    /** Fails unless it sees the uncommitted reservation, which the other instance may hold. */
    @PostMapping("/increase")
    @Transactional
    public void increase(String order) {
        Reservation reservation = entities.createQuery(
                        "select r from Reservation r where r.orderId = :id", Reservation.class)
                .setParameter("id", order)
                .getSingleResult();
        reservation.quantity++;
    }
}
