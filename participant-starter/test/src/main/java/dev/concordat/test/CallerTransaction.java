package dev.concordat.test;

import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import org.springframework.http.client.ClientHttpRequestInterceptor;

/**
 * A global transaction in which the test plays the calling service. Each call runs as a branch, whose writes stay
 * invisible until {@link #commit()}. Not thread-safe.
 */
public interface CallerTransaction {

    /** Returns the transaction's id. */
    TransactionId id();

    /** Makes later calls share one local transaction, so that they see each other's writes. They always do, except in a saga. */
    CallerTransaction asConversation();

    /** Makes the transaction a saga, whose steps are cancelled last first. It must precede the first call. */
    CallerTransaction asSaga();

    /** Returns an adapter that performs {@code MockMvc} requests as branches. */
    MockMvcCalls mvc();

    /** Returns an adapter that performs gRPC calls as branches. */
    GrpcCalls grpc();

    /** Returns an interceptor that makes the calls of a {@code RestClient} or {@code RestTemplate} branches. */
    ClientHttpRequestInterceptor interceptor();

    /** Returns the branches that successful calls have reported. */
    List<BranchesHeader.Entry> branches();

    /**
     * Commits. Unless phase two is held, waits for it, and then up to 1 s for the after-commit listeners of the calls. Faults
     * scripted for the next commit do not apply.
     *
     * @throws dev.concordat.participant.GlobalTransactionAbortedException if a branch refused or the transaction was aborted before
     */
    void commit();

    /** Aborts, and waits for phase two unless it is held. */
    void abort();
}
