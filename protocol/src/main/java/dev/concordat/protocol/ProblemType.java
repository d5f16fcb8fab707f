package dev.concordat.protocol;

import java.util.stream.Stream;

/** The parts of a problem's {@code type} (RFC 9457): a prefix and a slug (contract.md 1). */
public final class ProblemType {

    /**
     * Prefix of the pages on which every coordinator explains its problems. It is relative, so it resolves to the
     * responding node.
     */
    public static final String PAGE = "/concordat/problems/";

    /** URN prefix without a page, used by services. */
    public static final String NAME = "urn:concordat:problem:";

    private ProblemType() {}

    /** Returns the slug of a type; empty if the type is not part of this contract, such as one from a proxy. */
    public static String slugOf(String type) {
        return Stream.of(PAGE, NAME)
                .filter(type::startsWith)
                .map(prefix -> type.substring(prefix.length()))
                .findFirst()
                .orElse("");
    }
}
