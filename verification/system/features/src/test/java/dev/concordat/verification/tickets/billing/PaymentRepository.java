package dev.concordat.verification.tickets.billing;

import java.util.Optional;
import org.springframework.data.jpa.repository.JpaRepository;

/** The payments of the current tenant. */
interface PaymentRepository extends JpaRepository<Payment, Long> {

    Optional<Payment> findByReference(String reference);
}
