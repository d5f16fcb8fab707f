package dev.concordat.verification.tickets.sales;

import org.springframework.data.jpa.repository.JpaRepository;

/** The postings of the current tenant. */
interface PostingRepository extends JpaRepository<Posting, Long> {

    void deleteByReference(String reference);
}
