package dev.concordat.coordinator.web.request;

/** The body of a request that needs none: absent, or an empty object. */
public record NoContent() {}
