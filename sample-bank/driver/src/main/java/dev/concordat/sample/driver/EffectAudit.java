package dev.concordat.sample.driver;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The part of the transfer service's audit that covers fees and events.
 *
 * @param fees captured fees
 * @param wrongFees fees that are still reserved, missing or without a transfer
 * @param events received events
 * @param wrongEvents events that are missing or without a transfer
 */
public record EffectAudit(long fees, long wrongFees, long events, long wrongEvents) {

    /** The arguments that make the transfer service charge fees, publish events and accept approvals. */
    public static final Map<String, List<String>> ENABLED = Map.of(
            "transfer",
            List.of("--spring.profiles.active=fees,events,approvals"),
            "bank-a",
            List.of("--spring.profiles.active=approvals"),
            "bank-b",
            List.of("--spring.profiles.active=approvals"));

    /** Returns the result that is expected after the given number of transfers. */
    public static EffectAudit expectedAfter(long transfers) {
        return new EffectAudit(transfers, 0, transfers, 0);
    }

    /** Requests the audit from the transfer service. */
    public static EffectAudit of(URI transferService) {
        try (InputStream body = transferService.resolve("/audit").toURL().openStream()) {
            JsonNode audit = new JsonMapper().readTree(body);
            JsonNode fees = audit.path("fees");
            JsonNode events = audit.path("events");
            return new EffectAudit(
                    sum(fees, "captured"),
                    sum(fees, "reserved", "missing", "unexpected"),
                    sum(events, "received"),
                    sum(events, "missing", "unexpected"));
        } catch (IOException e) {
            throw new UncheckedIOException("the transfer service returned no audit", e);
        }
    }

    private static long sum(JsonNode counts, String... names) {
        return counts.isMissingNode()
                ? 0
                : Stream.of(names)
                        .mapToLong(name -> counts.required(name).asLong())
                        .sum();
    }
}
