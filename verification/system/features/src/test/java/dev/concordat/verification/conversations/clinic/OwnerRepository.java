package dev.concordat.verification.conversations.clinic;

import org.springframework.data.jpa.repository.JpaRepository;

/** The JPA repository of owners. */
public interface OwnerRepository extends JpaRepository<Owner, Long> {}
