package dev.concordat.verification.tickets.sales;

import org.springframework.data.jpa.repository.JpaRepository;

/** The reservations of the current tenant. */
interface ReservationRepository extends JpaRepository<Reservation, Long> {}
