package dev.concordat.participant.internal.transaction.incoming;

import dev.concordat.participant.internal.support.WarnOnce;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.protocol.ReadOnlyHeader;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses a call whose context was not signed by one of the system's own services. Thread-safe. */
public final class SignatureCheck {

    private static final Logger LOG = LoggerFactory.getLogger(SignatureCheck.class);

    private final Signatures signatures;
    private final WarnOnce logRate = new WarnOnce(Duration.ofMinutes(1));

    public SignatureCheck(Signatures signatures) {
        this.signatures = signatures;
    }

    /** Call this before anything else uses the value. */
    public void require(String header, String value) throws CallRejectedException {
        Signatures.Result refusal = signatures.findRefusal(header, value).orElse(null);
        if (refusal == null) {
            return;
        }
        String detail = header + " " + explain(refusal, header);
        if (logRate.tryAcquire()) {
            LOG.warn(
                    "Refused a call without a valid signature, total={}, problem={}",
                    signatures.refusedCount(),
                    detail);
        }
        throw new CallRejectedException(
                new Problem(Problem.FORBIDDEN, Signatures.REFUSAL, "No valid signature", detail));
    }

    private static String explain(Signatures.Result refusal, String header) {
        return switch (refusal) {
            case UNSIGNED ->
                "has no signature; nothing was done. "
                        + (header.equals(ReadOnlyHeader.NAME)
                                ? "At the caller, add this host to concordat.propagation.hosts, and "
                                : Problem.COPY_CONTEXT + ". At a caller with the starter, ")
                        + "set concordat.propagation.secrets";
            case INVALID ->
                "has a wrong signature; nothing was done. The caller's first entry in concordat.propagation.secrets"
                        + " must be in this service's list, and no proxy may change the header";
            case EXPIRED ->
                "was signed over five minutes from this service's time; nothing was done. Synchronize the clocks";
            case VALID -> throw new IllegalArgumentException("a valid signature is not refused");
        };
    }
}
