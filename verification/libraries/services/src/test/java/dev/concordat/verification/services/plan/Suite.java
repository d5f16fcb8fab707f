package dev.concordat.verification.services.plan;

import java.util.List;

/** A service, and the plans that run on it in turn. */
public record Suite(long seed, Service service, List<Plan> plans) {}
