package dev.concordat.protocol.internal;

/** The {@code User-Agent} of the starter's requests to the coordinators. */
public final class StarterAgent {

    public static final String NAME = "concordat-starter";

    private StarterAgent() {}
}
