package dev.concordat.verification.benchmark.tpcc;

import jakarta.persistence.Embeddable;

/** The address of a warehouse, district or customer. */
@Embeddable
public record Address(String street1, String street2, String city, String state, String zip) {}
