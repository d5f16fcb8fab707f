package dev.concordat.verification.tickets.sales;

import java.util.Optional;
import org.springframework.data.jpa.repository.JpaRepository;

/** The tickets of the current tenant. */
interface TicketRepository extends JpaRepository<Ticket, Long> {

    Optional<Ticket> findByReference(String reference);
}
