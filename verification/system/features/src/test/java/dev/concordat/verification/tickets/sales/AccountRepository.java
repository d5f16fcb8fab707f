package dev.concordat.verification.tickets.sales;

import org.springframework.data.jpa.repository.JpaRepository;

/** The accounts of the current tenant. */
interface AccountRepository extends JpaRepository<Account, Long> {

    Account getByName(String name);
}
