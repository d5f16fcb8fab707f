package dev.concordat.verification.bookshop;

import org.springframework.data.jpa.repository.JpaRepository;

/** The JPA repository of sold books. */
interface SaleRepository extends JpaRepository<Sale, Long> {}
