package dev.concordat.participant.propagation;

import dev.concordat.participant.internal.adapter.springweb.SpringWebAdapter;
import dev.concordat.participant.internal.transaction.outgoing.CallOpener;
import java.io.IOException;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Propagates the global transaction to the next service and collects its branches. Client beans and Boot's builders
 * already have this interceptor; add the bean to other clients. Thread-safe.
 *
 * <p>If the underlying client does not follow a redirect, the interceptor does: each hop is a call with its own branch.
 */
public final class BranchPropagationInterceptor implements ClientHttpRequestInterceptor {

    private final CallOpener opener;
    private final SpringWebAdapter adapter;

    /** Creates an interceptor that opens its calls with {@code calls}. */
    public BranchPropagationInterceptor(OutgoingCalls calls) {
        this.opener = calls.opener();
        this.adapter = new SpringWebAdapter(opener, this);
    }

    @Override
    public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        return adapter.intercept(request, body, execution);
    }

    /** For the starter's own adapters. Its type is internal, and may change in any release. */
    public CallOpener opener() {
        return opener;
    }
}
