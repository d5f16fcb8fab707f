package dev.concordat.participant.propagation;

import dev.concordat.participant.internal.transaction.context.KnownHeaders;
import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.participant.internal.transaction.guard.ContextlessWork;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import org.springframework.beans.factory.annotation.Autowired;

/**
 * Assigns a branch to each outgoing call of a global transaction, for all kinds of clients. Pass the bean to the constructor
 * of a client's adapter, such as {@code PropagatingHttpClient}. Thread-safe.
 */
public final class OutgoingCalls {

    private final CallOpener opener;

    /** Creates an instance that propagates to these hosts. */
    public OutgoingCalls(PropagationHosts hosts) {
        this(hosts, false);
    }

    private OutgoingCalls(PropagationHosts hosts, boolean acceptsStubs) {
        this.opener = new CallOpener(hosts.rules(), System::nanoTime, acceptsStubs);
    }

    /**
     * Creates an instance for tests only. It takes a response without the branch header for that of a participant without
     * branches, which in production would hide writes that are not atomic.
     */
    public static OutgoingCalls acceptingStubs(PropagationHosts hosts) {
        return new OutgoingCalls(hosts, true);
    }

    /** For the starter's own adapters. Its type is internal, and may change in any release. */
    public CallOpener opener() {
        return opener;
    }

    /** Spring calls this for every bean of this class, including one that the application declares. */
    @Autowired(required = false)
    void setContextlessWork(ContextlessWork guard) {
        opener.setContextlessWork(guard);
    }

    @Autowired(required = false)
    void setKnownHeaders(KnownHeaders headers) {
        opener.setKnownHeaders(headers);
    }

    @Autowired(required = false)
    void setSignatures(Signatures signatures) {
        opener.setSignatures(signatures);
    }
}
