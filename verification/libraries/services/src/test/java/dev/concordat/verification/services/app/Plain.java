package dev.concordat.verification.services.app;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** The root of a context that has none of the beans of {@link Application}. */
@EnableAutoConfiguration
class Plain {}
