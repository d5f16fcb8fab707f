package dev.concordat.protocol.internal;

/** The request header with which the console and the command line mark a person's request, which needs no token on an open cluster. */
public final class OperatorHeader {

    public static final String NAME = "Concordat-Operator";

    private OperatorHeader() {}
}
