package dev.concordat.protocol.internal;

/** The body of {@code POST /v1/transactions/{id}/ticket}, with which a service checks a call before it handles it. */
public record TicketRequest(String ticket) {

    /** Omits the ticket. */
    @Override
    public String toString() {
        return "TicketRequest";
    }
}
